/**
 * The ZooKeeper port: a server for unmodified ZooKeeper clients, in front of the members of this process.
 *
 * <pre>{@code
 * selector  PortServer          accepts connections and reads bytes
 *           TlsChannel          decrypts them, if clients of other machines connect
 *           ClientFrameReader   cuts them into frames
 * loop      PendingConnections  limits the connections that have sent no request yet
 *           ClientConnection    opens or resumes the session, and answers its requests in their order
 *           ReplyQueue          keeps that order, and writes replies and events
 *           Identities          holds what the client has proven to be, for the access lists
 *           ClientWrite         translates changes into a batch, which the member passes on to the leader
 *           ClientRead          answers from the member's own state, and sets watches
 *           MemberClients       observes the member: a transaction fires watches, then answers its request
 *           ClientSocket        sends the output of one iteration of the loop in one write
 * }</pre>
 *
 * <p>The selector's thread also helps the loop, so that most requests need no other thread.
 *
 * <h2>Limits</h2>
 *
 * <p>The heap and the loop belong to the application. {@code MemoryBudget} bounds the memory of all connections,
 * {@code RequestScheduler} their time, {@code WriteWindow} their writes in flight, and {@code WatchEventBudget} the
 * events of one iteration. {@code LimitLog} names the limit that a client has reached.
 *
 * <h2>What always holds</h2>
 *
 * <ol>
 *   <li>Replies leave in the order of the requests. A read is answered when everything before it is.
 *   <li>An event leaves before any reply that shows the change.
 *   <li>The leader hears a session only over the connection that has claimed it last, see
 *       {@link io.quorate.embedded.internal.tree.txn.Request.Unnumbered}. The server closes any other one.
 *   <li>A member that leaves its epoch closes its connections. The clients connect again and set their watches again,
 *       so nothing else has to survive a change of leaders.
 * </ol>
 */
@NullMarked
package io.quorate.embedded.internal.zookeeper;

import org.jspecify.annotations.NullMarked;
