/**
 * Leadership: of all candidates for a name, one leads at a time.
 *
 * <p>A {@link io.quorate.leader.LeaderLatch} reports whether this process leads. A
 * {@link io.quorate.leader.LeaderElection} runs a task while it leads. Both compete with each other if they have the
 * same name. Every term is a {@link io.quorate.lease.Lease} with a fencing token.
 *
 * <h2>Implementation</h2>
 *
 * <p>Each candidate has a ticket in a queue, and the first ticket leads. Event loops report grants and failures, any
 * thread reports a loss that it has noticed, the threads of tasks report their end, and users call methods. The
 * candidate's serial executor runs each of these events on the thread that reports it, or leaves it to the thread that
 * runs another one. So the state has one writer at a time, and user code never runs within an event.
 */
@NullMarked
package io.quorate.leader;

import org.jspecify.annotations.NullMarked;
