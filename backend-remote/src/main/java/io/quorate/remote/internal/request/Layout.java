package io.quorate.remote.internal.request;

import io.quorate.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;

/**
 * The adapter's own nodes below the namespace of the backend.
 *
 * <pre>
 * quorate/sessions/&lt;session&gt;-&lt;slot&gt;   ephemeral, see {@link SlotPool}
 * quorate/incarnations/00 … 3f          persistent, see {@link IncarnationStripes}
 * </pre>
 */
public final class Layout {

    private static final byte[] NO_DATA = new byte[0];

    private final String root;
    private final AccessLists acl;

    public Layout(String root, AccessLists acl) {
        this.root = root;
        this.acl = acl;
    }

    public String slot(long session, int slot) {
        return String.format(Locale.ROOT, "%s/sessions/%016x-%d", root, session, slot);
    }

    /** Returns the parent of all slots. */
    public String slots() {
        return root + "/sessions";
    }

    /** Returns the session whose slot 0 has the given name. */
    public static Optional<SessionId> sessionOf(String name) {
        return name.matches("[0-9a-f]{16}-0")
                ? Optional.of(new SessionId(Long.parseUnsignedLong(name, 0, 16, 16)))
                : Optional.empty();
    }

    public String stripe(int stripe) {
        return String.format(Locale.ROOT, "%s/incarnations/%02x", root, stripe);
    }

    /** Returns every persistent node, parents first. */
    public List<String> persistent() {
        List<String> paths = new ArrayList<>(PathMapping.ancestors(root));
        paths.add(root);
        paths.add(slots());
        paths.add(root + "/incarnations");
        for (int stripe = 0; stripe < IncarnationStripes.COUNT; stripe++) {
            paths.add(stripe(stripe));
        }
        return paths;
    }

    /**
     * Creates every persistent node, parents first, ahead of the next request. Each is a request of its own, so that
     * nodes that exist do not prevent the others. Other failures show when the nodes are used.
     */
    void create(Requests requests, PendingOperation owner) {
        for (String path : persistent()) {
            requests.multi(owner, List.of(creation(path)), (code, results) -> {});
        }
    }

    private Op creation(String path) {
        return Op.create(path, NO_DATA, acl.of(path), CreateMode.PERSISTENT);
    }

    /** Returns the request that reads every persistent node. */
    public List<Op> read() {
        return persistent().stream().map(Op::getData).toList();
    }

    /** Returns the operations that create the missing nodes, given the results of {@link #read()}. */
    public List<Op> missing(List<OpResult> results) {
        List<String> paths = persistent();
        List<Op> creations = new ArrayList<>();
        for (int i = 0; i < paths.size(); i++) {
            if (Replies.isNoNode(results.get(i))) {
                creations.add(creation(paths.get(i)));
            }
        }
        return creations;
    }
}
