/** Samples of leader election. */
@NullMarked
package io.quorate.samples.leader;

import org.jspecify.annotations.NullMarked;
