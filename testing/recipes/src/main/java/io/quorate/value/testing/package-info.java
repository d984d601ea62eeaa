/** The contract of atomic values and ids, for every backend. */
@NullMarked
package io.quorate.value.testing;

import org.jspecify.annotations.NullMarked;
