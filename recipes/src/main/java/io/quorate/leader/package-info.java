/**
 * Leader election: chooses one instance of your application at a time as the leader.
 *
 * <p>A {@link io.quorate.leader.LeaderLatch} reports whether this instance leads. A
 * {@link io.quorate.leader.LeaderElection} runs your task while this instance leads. Latches and elections with the
 * same name compete with each other. Each period of leadership is a {@link io.quorate.lease.Lease} with a fencing
 * token, which is a number that rises with each new leader.
 *
 * <h2>Implementation</h2>
 *
 * <p>Each candidate has an entry, called a <i>ticket</i>, in a queue in the backend. The candidate with the first
 * ticket leads. A candidate receives events from many threads: event loops, the threads of tasks, and callers.
 * Normally, the thread that reports an event also handles it. If another thread is already handling an event, that
 * other thread handles the new event too. So only one thread at a time changes the candidate's state. Your tasks and
 * listeners run separately from this event handling.
 */
@NullMarked
package io.quorate.leader;

import org.jspecify.annotations.NullMarked;
