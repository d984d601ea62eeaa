package io.quorate.remote.internal.operation;

import io.quorate.Commit;
import io.quorate.Op;
import io.quorate.remote.internal.request.PathMapping;
import io.quorate.remote.internal.request.Replies;
import io.quorate.remote.internal.request.SessionContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.OpResult;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parents that one commit has to create, because ZooKeeper does not create them. Confined to the event loop.
 *
 * <p>A commit is first sent as if all parents existed. If ZooKeeper refuses it, the ancestors of all new keys are
 * looked up, and the missing ones become part of the transaction.
 */
final class MissingParents {

    private final SessionContext context;
    // Whether a look-up was requested, and the ancestors that it has found; null until its reply.
    private boolean asked;
    private @Nullable Set<String> existing;

    MissingParents(SessionContext context) {
        this.context = context;
    }

    /** Makes the next attempt look up the ancestors. */
    void lookUp() {
        asked = true;
        existing = null;
    }

    /** Returns whether the missing parents are known. If not, looks them up and sends the commit again. */
    boolean known(SlottedWrite write, Commit commit, PathMapping paths) {
        if (!asked || existing != null) {
            return true;
        }
        Set<String> ancestors = new LinkedHashSet<>();
        for (Op op : commit.ops()) {
            if (op instanceof Op.Create create) {
                ancestors.addAll(PathMapping.ancestors(paths.path(create.key())));
            }
        }
        List<org.apache.zookeeper.Op> reads =
                ancestors.stream().map(org.apache.zookeeper.Op::getData).toList();
        Set<String> found = new HashSet<>();
        BiConsumer<org.apache.zookeeper.Op, OpResult> each = (read, result) -> {
            if (!Replies.isNoNode(result)) {
                found.add(read.getPath());
            }
        };
        context.ownReads().inChunks(write, reads, () -> true, each, code -> {
            if (code != Code.OK) {
                write.failNow(Replies.failure(code, "looking up parents"));
                return;
            }
            existing = found;
            write.send();
        });
        return false;
    }

    /** Returns a walk through the changes of the commit, in order. */
    Walk walk() {
        return new Walk(existing);
    }

    /** Tracks which nodes exist while the changes of a commit apply one after the other. */
    static final class Walk {

        private final @Nullable Set<String> present;

        private Walk(@Nullable Set<String> existing) {
            present = existing == null ? null : new HashSet<>(existing);
        }

        /** Returns the ancestors to create before a key, from the top down. From then on they count as existing. */
        List<String> missingFor(String path) {
            List<String> missing = new ArrayList<>();
            if (present != null) {
                for (String ancestor : PathMapping.ancestors(path)) {
                    if (present.add(ancestor)) {
                        missing.add(ancestor);
                    }
                }
                present.add(path);
            }
            return missing;
        }

        void deleted(String path) {
            if (present != null) {
                present.remove(path);
            }
        }
    }
}
