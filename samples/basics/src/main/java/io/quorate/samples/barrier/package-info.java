/** Samples of barriers and count-down latches. */
@NullMarked
package io.quorate.samples.barrier;

import org.jspecify.annotations.NullMarked;
