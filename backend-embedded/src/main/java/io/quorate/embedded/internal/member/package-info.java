/**
 * The runtime of a member: it connects the protocol core, the storage, the replicated state and the sessions.
 *
 * <p>A {@link io.quorate.embedded.internal.member.Member} has no thread, clock or randomness of its own. Its driver
 * calls three methods: an {@link io.quorate.embedded.internal.member.EnsembleLoop} does so for all members of a
 * process, and a simulation by hand.
 *
 * <pre>{@code
 * runOnce():
 *     results of the storage     -> events for the protocol; recovery, installed snapshots and failures are
 *                                   handled at once
 *     messages of other members  -> events for the protocol; other messages wait until it has handled those
 *     one step of the protocol   -> Protocol sends, stores and applies what the step asks for;
 *                                   applying reports to watches first, then to the session that sent the request
 *     requests of the sessions   -> leave for the leader in their order
 *     requests to this leader    -> are validated and proposed as one batch, and confirmed by one round
 * runInBackground():
 *     a piece of a snapshot      -> if one is being written or due
 * tick():
 *     one tick for the protocol, the silent sessions and the disk, then runOnce()
 * }</pre>
 *
 * <p>The units:
 *
 * <ul>
 *   <li>{@code Inbox} takes events from other threads. Those threads use no other class here.
 *   <li>{@code PeerLinks} holds the connections, and receives what arrives on them.
 *   <li>{@code Protocol} steps the core and carries out its effects, with {@code CatchUpTransfers} for members that
 *       lag, and {@code SnapshotReceiver} if this one does. {@code Replica} holds the state, and {@code Snapshots}
 *       saves it.
 *   <li>{@code SessionService} serves the sessions of this member and, at the leader, uses {@code LeaderDuties} for all
 *       members. Both forget everything when the epoch ends.
 *   <li>{@code MemberStore} holds the log and the snapshots. It has two implementations, in memory and on a disk.
 * </ul>
 *
 * <h2>Invariants</h2>
 *
 * <ol>
 *   <li>A request is answered in the epoch in which it was made, or not at all. The session then attaches again and
 *       repeats it.
 *   <li>A session gets a reply when the state of its member shows the effect, and after the watches that report it.
 *   <li>Requests of one member reach the leader in their order, and so do the answers: both use the connection of the
 *       epoch, or calls at the leader itself.
 *   <li>A leader validates nothing, and confirms no sign of life, before it has applied everything that it found in its
 *       log.
 *   <li>A session whose end is being proposed gets no more confirmations, so that a proof was true when a quorum
 *       confirmed it.
 *   <li>A leader that stops takes no new requests, so that it finishes its proposals under any load.
 * </ol>
 */
@NullMarked
package io.quorate.embedded.internal.member;

import org.jspecify.annotations.NullMarked;
