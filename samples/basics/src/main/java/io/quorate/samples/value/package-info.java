/** Samples of atomic values, counters and id generators. */
@NullMarked
package io.quorate.samples.value;

import org.jspecify.annotations.NullMarked;
