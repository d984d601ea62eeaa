/** Generates programs that combine leases with transactions, and runs them on real databases. */
@NullMarked
package io.quorate.spring.programs;

import org.jspecify.annotations.NullMarked;
