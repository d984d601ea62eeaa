package io.quorate.embedded.internal.tree;

import io.quorate.Key;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.spi.Watch;
import java.util.List;
import java.util.function.ObjLongConsumer;

/**
 * A watch of a session that this member serves.
 *
 * @param key the watched key, absolute
 * @param listener receives all changes of one transaction that concern the watch, in order, and the index of the
 *     transaction. The registry calls it on the thread of the state machine before the next transaction is applied. It
 *     must not add or remove watches, or modify the shared list
 */
public record RegisteredWatch(long session, Key key, Watch.Scope scope, ObjLongConsumer<List<NodeChange>> listener) {}
