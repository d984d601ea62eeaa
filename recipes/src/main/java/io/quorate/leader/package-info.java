/**
 * Leadership: of all candidates for a name, one leads at a time.
 *
 * <p>A {@link io.quorate.leader.LeaderLatch} reports whether this process leads. A
 * {@link io.quorate.leader.LeaderElection} runs a body of code while it leads. Both compete with each other if they
 * have the same name. Every term is a {@link io.quorate.lease.Lease} with a fencing token.
 *
 * <h2>Implementation</h2>
 *
 * <p>Leadership, made of tickets in a queue.
 *
 * <p>A latch and an election are one serial flow of events each. Event loops report grants and failures, any thread
 * reports a loss that it has noticed, the threads of bodies report their end, and users give orders. A
 * {@code SerialExecutor} runs each event on the thread that reports it, or leaves it to the thread that runs another
 * one. So the state has one writer at a time, no event waits for a lock, and user code never runs within an event.
 */
@NullMarked
package io.quorate.leader;

import org.jspecify.annotations.NullMarked;
