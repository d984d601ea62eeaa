/**
 * Sessions that the members of this process serve.
 *
 * <p>Two kinds of loops run here. The <i>ensemble's loop</i> exists once in a process. It runs the members and, through
 * {@link io.quorate.embedded.internal.session.FrontEnd}, the operations and watches of all sessions. Each session also
 * has an <i>event loop</i>, which completes its futures and calls its listeners. A call takes this path:
 *
 * <pre>{@code
 * caller           ClientSession     checks the arguments, and passes a SessionOperation to the ensemble's loop
 *                  AdmissionControl  limits the operations in flight
 * ensemble's loop  SessionLink       numbers the operation and submits it to the member, in the order of the calls
 *                  SessionOperation  takes its result when the member's state shows it
 *                  EventLoopOutbox   hands it over together with others
 * event loop       SessionOperation  completes the future
 * }</pre>
 *
 * <p>A caller that waits runs both loops itself, so that no other thread needs to wake up.
 *
 * <h2>Invariants</h2>
 *
 * <ol>
 *   <li>An operation without an answer is kept, and sent again in its order over the next connection. Writes have dense
 *       numbers, so the members answer a repeated write instead of applying it twice.
 *   <li>A session attaches only to a member whose state is no older than anything the session has seen. If a quorum
 *       confirms that the ensemble itself is older, waiting operations fail with
 *       {@link io.quorate.BackendUnavailableException} and the reason {@code OLDER_STATE}.
 *   <li>Over a new connection the watches resume first, so that no reply overtakes the batch that closes a gap.
 *   <li>A write waits for earlier reads of the same keys. A read that is repeated at another member would show it.
 *   <li>{@code provenUntilNanos} grows only by messages that were sent once, and confirmed over the same connection.
 *   <li>States, results and batches are published on the event loop, in the order in which the ensemble's loop learned
 *       of them. CLOSED is published before the members hear that the session closes.
 *   <li>Memory is bounded: {@code AdmissionControl} limits operations and watches before they are queued, and the
 *       batches that wait for a slow listener are merged into one gap.
 * </ol>
 */
@NullMarked
package io.quorate.embedded.internal.session;

import org.jspecify.annotations.NullMarked;
