/** Sells seats from two real processes, and pauses them in the middle of their transactions. */
@NullMarked
package io.quorate.spring.seats;

import org.jspecify.annotations.NullMarked;
