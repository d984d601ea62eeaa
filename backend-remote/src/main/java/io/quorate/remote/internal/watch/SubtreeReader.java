package io.quorate.remote.internal.watch;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.remote.internal.request.Chunks;
import io.quorate.remote.internal.request.PathMapping;
import io.quorate.remote.internal.request.PendingOperation;
import io.quorate.remote.internal.request.ReadWindow;
import io.quorate.remote.internal.request.Renewal;
import io.quorate.remote.internal.request.Replies;
import io.quorate.remote.internal.request.SessionContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Reads an entry or a whole subtree under an existing watch, until the nodes that were read form one consistent state.
 *
 * <p>A server sends the events of all changes up to a state before the reply to a read of that state. If no event has
 * arrived for a node since it was read, the node is therefore unchanged at the last reply. If this holds for all nodes,
 * they form a consistent state.
 *
 * <p>Nodes with an event are read again, together with all other nodes that had an event since the last consistent
 * state, in one atomic request. An event that arrives before the reply is covered by it if its node is part of the
 * request. Permanent writers therefore cannot starve the reader while the nodes that they change fit into one request.
 * A listener can also name {@linkplain Listener#companions companions}, which are read along. The events of one commit
 * arrive one by one, and the request then covers those that are still under way. If all these nodes do not fit into one
 * request, only those with an unread event are read again.
 *
 * <p>The revision of the state is the largest zxid of all changes in events and nodes. A node also contains the zxid of
 * the last deletion below it, which is the only trace of entries that were deleted before the watch was set. Confined
 * to the event loop.
 */
public final class SubtreeReader {

    /** Receives the states. */
    public interface Listener {

        /** Returns the paths of nodes that have probably changed together with those that had an event. */
        default Collection<String> companions() {
            return List.of();
        }

        /**
         * Receives a consistent state.
         *
         * @param fresh the nodes that were read since the last state, by path; empty for those that do not exist
         * @param whole whether no other nodes exist
         * @param revision the revision of the state; 0 if nothing has ever existed
         */
        void consistent(Map<String, Optional<Entry>> fresh, boolean whole, long revision);

        /** Receives the reason why the nodes cannot be read. */
        void unreadable(QuorateException cause);
    }

    /** The parts that a request reads of each node. */
    private enum Part {
        /** The data. */
        DATA,
        /** The data and, if there are any children, their names in a second request. */
        DATA_THEN_CHILDREN,
        /** The data and the names of the children. */
        DATA_AND_CHILDREN,
        /** The names of the children. */
        CHILDREN
    }

    /**
     * The largest number of nodes whose data and children are read together. This saves a round trip where the tree
     * branches, and costs an unnecessary listing for every leaf.
     */
    private static final int FEW = 128;

    private final SessionContext context;
    private final PendingOperation owner;
    private final ReadWindow window;
    private final Listener listener;
    private final String root;
    private final boolean deep;

    /** The nodes that were read since the last consistent state, by path; empty for those that do not exist. */
    private final Map<String, Optional<Entry>> fresh = new HashMap<>();

    /** The paths that had an event since the last consistent state. */
    private final Set<String> announced = new LinkedHashSet<>();

    /** The announced paths whose last event no request covers yet. */
    private final Set<String> stale = new HashSet<>();

    /** The paths that are being read again in one atomic request; none if that takes several requests. */
    private Set<String> covered = Set.of();

    /** A write of this session just before the last read, so that the state is at least as new as its revision. */
    private Renewal.@Nullable Barrier barrier;

    /** Whether the next state comes from {@link #load}, and so contains all nodes. */
    private boolean whole;

    private boolean settling;
    private boolean zxidsMissing;

    /** The number of reads that have not ended. */
    private int outstanding;

    /** Changes with each load and stop, which voids the replies to earlier requests. */
    private int sequence;

    /** The most nodes in one atomic request. It falls when the server refuses a reply as too large. */
    private int mostAtOnce = Chunks.MOST;

    private int largestValue;
    private long revision;

    public SubtreeReader(SessionContext context, PendingOperation owner, String root, boolean deep, Listener listener) {
        this.context = context;
        this.owner = owner;
        this.window = owner.isLasting() ? context.ownReads() : context.callerReads();
        this.root = root;
        this.deep = deep;
        this.listener = listener;
    }

    /** Reads everything again. */
    public void load() {
        sequence++;
        whole = true;
        outstanding = 0;
        fresh.clear();
        announced.clear();
        stale.clear();
        covered = Set.of();
        read(List.of(root), deep ? Part.DATA_AND_CHILDREN : Part.DATA);
    }

    /** Voids all outstanding replies. */
    void stop() {
        sequence++;
        outstanding = 0;
    }

    /**
     * Handles an event about a node in scope. Returns false for a node that is no entry, such as an internal one of the
     * backend.
     */
    public boolean announce(String path, long zxid) {
        if (context.paths().key(path).isEmpty()) {
            return false;
        }
        if (zxid > 0) {
            revision = Math.max(revision, zxid);
        } else {
            zxidsMissing = true;
        }
        announced.add(path);
        if (!covered.contains(path)) {
            stale.add(path);
        }
        if (outstanding == 0 && !settling) {
            // Events that have arrived together with this one join the same request.
            settling = true;
            context.eventLoop().post(() -> {
                settling = false;
                settle();
            });
        }
        return true;
    }

    /** Once all replies have arrived, reads the stale nodes again, or else passes the state to the listener. */
    private void settle() {
        if (outstanding > 0 || owner.isDone() || !context.dispatcher().isConnected()) {
            return;
        }
        if (!stale.isEmpty()) {
            readAgain();
            return;
        }
        if (!whole && announced.isEmpty()) {
            return;
        }
        Renewal.Barrier before = barrier;
        if (before != null) {
            revision = Math.max(revision, before.revision());
            barrier = null;
        }
        Map<String, Optional<Entry>> state = new HashMap<>(fresh);
        boolean everything = whole;
        whole = false;
        mostAtOnce = Chunks.MOST;
        covered = Set.of();
        fresh.clear();
        announced.clear();
        listener.consistent(state, everything, revision);
    }

    private void readAgain() {
        if (zxidsMissing) {
            // The events of an old server or client have no zxid. The revision of a barrier replaces them.
            barrier = context.renewal().barrier(context.renewal().mark());
        }
        Set<String> paths = new LinkedHashSet<>(announced);
        paths.addAll(listener.companions());
        if (!fitsOneRequest(paths)) {
            paths = new LinkedHashSet<>(stale);
        }
        stale.clear();
        if (fitsOneRequest(paths)) {
            covered = paths;
            readAtOnce(List.copyOf(paths));
        } else {
            covered = Set.of();
            read(List.copyOf(paths), Part.DATA);
        }
    }

    private boolean fitsOneRequest(Set<String> paths) {
        return paths.size() <= mostAtOnce
                && Chunks.fitting(paths, largestValue, context.maxRequestBytes()) == paths.size();
    }

    private void readAtOnce(List<String> paths) {
        int current = sequence;
        outstanding++;
        window.atOnce(owner, requests(paths, Part.DATA), (long) paths.size() * largestValue, (code, results) -> {
            if (current != sequence) {
                return;
            }
            outstanding--;
            if (Replies.isTooLarge(code) && paths.size() > 1) {
                mostAtOnce = paths.size() / 2;
                paths.stream().filter(announced::contains).forEach(stale::add);
            } else if (results.isEmpty()) {
                unreadable(code, root);
                return;
            }
            for (int i = 0; i < results.size(); i++) {
                if (!node(paths.get(i), results.get(i))) {
                    return;
                }
            }
            settle();
        });
    }

    private void read(List<String> paths, Part part) {
        int current = sequence;
        outstanding++;
        List<String> parents = new ArrayList<>();
        List<String> next = new ArrayList<>();
        BiConsumer<Op, OpResult> each = (read, result) -> {
            String path = read.getPath();
            if (read.getType() == ZooDefs.OpCode.getChildren) {
                // If the node has been deleted, its event has arrived or will arrive.
                Replies.children(result).forEach(name -> child(path, name, next));
            } else if (node(path, result) && part == Part.DATA_THEN_CHILDREN && hasChildren(result)) {
                parents.add(path);
            }
        };
        window.inChunks(owner, requests(paths, part), () -> current == sequence, each, code -> {
            outstanding--;
            if (code == Code.OK) {
                descend(parents, next);
            } else {
                unreadable(code, root);
            }
        });
    }

    private static List<Op> requests(List<String> chunk, Part part) {
        return part == Part.CHILDREN
                ? chunk.stream().map(Op::getChildren).toList()
                : Chunks.reads(chunk, part == Part.DATA_AND_CHILDREN);
    }

    /** Lists the nodes that have children, and reads the children that were listed. */
    private void descend(List<String> parents, List<String> next) {
        if (!parents.isEmpty()) {
            read(parents, Part.CHILDREN);
        }
        if (!next.isEmpty()) {
            read(next, next.size() <= FEW ? Part.DATA_AND_CHILDREN : Part.DATA_THEN_CHILDREN);
        }
        settle();
    }

    private static boolean hasChildren(OpResult data) {
        return data instanceof OpResult.GetDataResult found && found.getStat().getNumChildren() > 0;
    }

    private void child(String parent, String name, List<String> next) {
        String path = PathMapping.child(parent, name);
        if (!fresh.containsKey(path) && context.paths().key(path).isPresent()) {
            next.add(path);
        }
    }

    /** Records the data of a node. Returns false if the read has failed, which stops the reader. */
    private boolean node(String path, OpResult result) {
        Optional<Key> key = context.paths().key(path);
        if (result instanceof OpResult.GetDataResult found) {
            Stat stat = found.getStat();
            largestValue = Math.max(largestValue, stat.getDataLength());
            if (deep) {
                revision = Math.max(revision, stat.getPzxid());
            }
            if (key.isPresent()) {
                revision = Math.max(revision, stat.getMzxid());
                context.stripes().observed(path, stat.getMzxid(), stat.getVersion());
                fresh.put(path, Optional.of(PathMapping.entry(key.get(), found.getData(), stat)));
            }
            return true;
        }
        if (Replies.isNoNode(result)) {
            fresh.put(path, Optional.empty());
            return true;
        }
        unreadable(Replies.code(result), path);
        return false;
    }

    private void unreadable(Code code, String path) {
        stop();
        listener.unreadable(Replies.failure(code, "reading " + path));
    }
}
