/**
 * Latches and barriers: instances wait until all parts of some work are done, or until all of them are ready.
 *
 * <p>A {@linkplain io.quorate.barrier.DistributedCountDownLatch latch} opens when each of its parts has been counted
 * down, by any client and at any time. At a {@linkplain io.quorate.barrier.DistributedBarrier barrier}, a fixed number
 * of parties wait for each other, begin together, and end together.
 *
 * <h2>Implementation</h2>
 *
 * <pre>
 *   /latches/NAME/PART       a part that was counted down
 *   /barriers/NAME           the latest round
 *   /barriers/NAME/TICKET    a party, from its arrival until it has left
 * </pre>
 */
@Incubating
@NullMarked
package io.quorate.barrier;

import io.quorate.Incubating;
import org.jspecify.annotations.NullMarked;
