/**
 * The replicated state machine: nodes, sessions and watches. It is pure: no threads, clocks, I/O or random numbers.
 *
 * <h2>The state</h2>
 *
 * <p>A {@link io.quorate.embedded.internal.tree.StateMachine} is the state at one index. It consists of a tree of nodes
 * with ZooKeeper's metadata, and of a table of sessions with their nodes and the results that their clients have not
 * acknowledged. Watches belong to a member, not to the state. Requests and transactions are in {@code tree.txn}, their
 * encoding in {@code tree.codec}, and the leader's part in {@code tree.validation}.
 *
 * <h2>A write takes two steps</h2>
 *
 * <pre>{@code
 * // On the leader, for each request. It created the validator when it had applied its whole log.
 * long index = log.lastIndex() + 1;
 * ValidationResult verdict = validator.validate(request, index, wallClockMillis);
 * // Propose: append codec.encode(txn) at this index and send it. It contains the result, which stays secret until the commit.
 * // Answer:  send the known result as soon as verdict.index() is applied, and not before.
 *
 * // On every member, for each committed and durable index, in order.
 * Txn txn = TxnCodec.decode(payload);                  // the protocol's own records count as a NoOp
 * state.apply(index, txn);
 * registry.dispatch(index, txn.changes());             // one batch for each watch
 * // Then answer the request, if this member serves its session: the batches of an index precede its reply.
 *
 * // When a leadership ends: validator = null. This forgets its proposals.
 * }</pre>
 *
 * <p><em>Validation</em> judges a request on the state after all earlier proposals. It puts everything that depends on
 * a clock, on limits or on this judgement into the transaction: times, missing parents, ticket numbers, the order of
 * deletions, and the result. A failure becomes a transaction as well. It is correct only at its position in the log. If
 * the leader judged a retry again, the operation could succeed after later operations of the client.
 *
 * <p><em>Applying</em> a transaction cannot fail. If it does not fit, the state has diverged, and the member must halt.
 *
 * <h2>Exactly once</h2>
 *
 * <p>A session numbers its operations without gaps. The leader executes the next number, answers a smaller one from the
 * stored results, and refuses a larger one until the missing operations have arrived. The members keep a result until
 * the client acknowledges it. The leader refuses further operations of a client that acknowledges nothing, so no result
 * is lost.
 *
 * <h2>Invariants</h2>
 *
 * <p>{@link io.quorate.embedded.internal.tree.StateMachine#checkInvariants()} checks one state. In addition:
 *
 * <ul>
 *   <li>Members at equal indexes have equal digests.
 *   <li>The end of a session removes exactly its nodes, at one index.
 *   <li>The revision of a ticket is above those of all earlier tickets of its queue, even if the queue was removed in
 *       between.
 *   <li>A snapshot and the later transactions result in the same state as all transactions.
 * </ul>
 *
 * <h2>Decisions</h2>
 *
 * <ul>
 *   <li>Pending proposals are an overlay over the applied state, like ZooKeeper's outstanding changes, and not a second
 *       tree. When a leadership ends, the leader drops one object.
 *   <li>A snapshot saves a node before it changes, and the tree is not copied on write. This needs one walk over a
 *       mutable tree, costs nothing while no snapshot is in progress, and otherwise at most the records of the changed
 *       nodes.
 *   <li>Children are a list in creation order, not a sorted map. A listing needs no sorting, and a queue stays in order
 *       even when its sequence numbers wrap around.
 *   <li>One hash table finds all nodes by their paths. In a large state, each step of a walk from the root would wait
 *       for the main memory.
 * </ul>
 */
@NullMarked
package io.quorate.embedded.internal.tree;

import org.jspecify.annotations.NullMarked;
