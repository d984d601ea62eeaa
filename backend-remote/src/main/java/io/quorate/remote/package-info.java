/**
 * The backend for Apache ZooKeeper, through Curator Framework. Users need only
 * {@link io.quorate.remote.ZooKeeperBackend} and {@link io.quorate.remote.ZooKeeperOptions}, or a {@code zookeeper://}
 * URI.
 *
 * <p>Curator owns the connection, and all operations use its raw ZooKeeper handle. A session's state is confined to its
 * {@code SessionEventLoop}. The classes share one package so that they can stay package-private. They form five groups:
 *
 * <ul>
 *   <li><b>Connection.</b> {@code SessionConnector} opens a {@code Connection} and creates the
 *       {@code ZooKeeperSession}. {@code Renewal} proves that the session lives, and {@code LostSessionCheck} ends one
 *       that no server accepts any more. {@code Servers} asks the servers for their status.
 *   <li><b>Dispatch.</b> Each call becomes a {@code PendingOperation}. The {@code Dispatcher} sends the operations in
 *       order, and again after a reconnection. {@code Requests} calls ZooKeeper, {@code Replies} interprets its
 *       results, and {@code PathMapping} translates between keys and paths.
 *   <li><b>Writes.</b> A {@code CommitOperation} or {@code EnqueueOperation} is a {@code SlottedWrite}, which takes
 *       effect once however often it is sent. {@code ExpectedRevisions} translates revisions into version checks, and
 *       {@code MissingParents} finds the parents to create. {@code TicketRemoval} releases a ticket.
 *   <li><b>Reads.</b> {@code GetOperation}, {@code ListOperation} and {@code SnapshotOperation} extend
 *       {@code ReadOperation}. {@code SubtreeReader} reads until the nodes form one consistent state.
 *   <li><b>Watches.</b> {@code EntriesWatch}, {@code QueueWatch} and {@code TicketWatch} turn ZooKeeper's events into
 *       batches. {@code ServerWatches} manages the watches on the server, and keeps replies from overtaking batches.
 * </ul>
 *
 * <h2>The adapter's own nodes</h2>
 *
 * <p>Values are stored unchanged. The adapter adds these nodes below the namespace of the backend ({@code Layout}):
 *
 * <ul>
 *   <li>{@code quorate/sessions/SESSION-SLOT}: ephemeral, one for each write that a session has in flight
 *       ({@code SlotPool}). A write also updates its slot, which gives it a revision and shows after a lost reply
 *       whether it took effect.
 *   <li>{@code quorate/incarnations/00} to {@code 3f}: 64 persistent counters ({@code IncarnationStripes}). Each
 *       creation increments one, so that a version check also fails for a node that was deleted and created again.
 * </ul>
 */
@NullMarked
package io.quorate.remote;

import org.jspecify.annotations.NullMarked;
