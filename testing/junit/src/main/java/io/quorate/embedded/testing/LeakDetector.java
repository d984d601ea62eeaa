package io.quorate.embedded.testing;

import static io.quorate.internal.Printable.printable;

import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.embedded.member.Member;
import io.quorate.embedded.session.ClientSession;
import io.quorate.embedded.session.EmbeddedBackend;
import io.quorate.embedded.session.EnsembleControls;
import io.quorate.embedded.tree.AccessList;
import io.quorate.embedded.tree.PathReader;
import io.quorate.embedded.tree.Request;
import io.quorate.embedded.tree.SessionView;
import io.quorate.embedded.tree.TreeOp;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Finds and removes the resources that tests leave behind in an ensemble. */
final class LeakDetector {

    /** The time for resources to disappear after a test. */
    static final Duration GRACE = Duration.ofSeconds(5);

    /** The number of immediate checks before the first wait. A deletion takes a few rounds of members in memory. */
    private static final int LOOKS_AT_ONCE = 50;

    private static final Duration OPERATOR_TIMEOUT = Duration.ofSeconds(60);
    private static final int PASSWORD_BYTES = 16;

    /** A transaction fails if the ensemble removes an empty container before it. */
    private static final int MAX_ATTEMPTS = 100;

    /** The number of nodes that one transaction deletes. */
    private static final int MAX_DELETIONS = 500;

    private final TestEnsemble ensemble;
    private final EnsembleControls controls;
    private final EmbeddedBackend operator;
    private @Nullable Session session;

    LeakDetector(TestEnsemble ensemble, EnsembleControls controls) {
        this.ensemble = ensemble;
        this.controls = controls;
        this.operator = controls.newClient();
    }

    // ---- removing

    /**
     * The sessions and entries to remove.
     *
     * @param sessions the sessions of clients that end with the test
     * @param keys the entries that no other client needs, children before their parents
     * @param hidden the paths of nodes without a key
     */
    private record Left(List<Long> sessions, List<Key> keys, List<String> hidden) {

        boolean isNothing() {
            return sessions.isEmpty() && keys.isEmpty() && hidden.isEmpty();
        }
    }

    /**
     * Ends the sessions and deletes the entries of all clients that end with the test. This usually takes one look and
     * one commit.
     */
    void clear() {
        int attempts = 0;
        for (Left left = look(); !left.isNothing(); left = look()) {
            left.sessions().forEach(ensemble::expire);
            // The entries of these sessions disappear with them, so look again for the others.
            if (left.sessions().isEmpty() && !left.hidden().isEmpty()) {
                if (++attempts > MAX_ATTEMPTS) {
                    throw new IllegalStateException(
                            printable("the access lists do not let these nodes be deleted: " + left.hidden()));
                }
                deleteHidden(left.hidden());
            } else if (left.sessions().isEmpty() && delete(left.keys())) {
                return;
            }
        }
    }

    /** Deletes nodes that no session of Quorate can see. If anything prevents that, the next look finds them again. */
    private void deleteHidden(List<String> paths) {
        List<TreeOp> deletions = paths.subList(0, Math.min(paths.size(), MAX_DELETIONS)).stream()
                .map(path -> (TreeOp) new TreeOp.Delete(path, TreeOp.ANY_VERSION))
                .toList();
        AtomicBoolean answered = new AtomicBoolean();
        long epoch = controls.onLoop(() -> {
            Member member = ensemble.newest();
            List<AccessList.Identity> allIdentities = identities(new PathReader(member.state()), paths);
            // The next look finds this session, and ends it.
            Request opening = new Request.OpenSession(
                    new byte[PASSWORD_BYTES], (int) OPERATOR_TIMEOUT.toMillis(), "quorate-testing");
            member.requireServing()
                    .control(
                            opening,
                            (id, opened) -> member.requireServing()
                                    .control(
                                            new Request.Batch(id, id, allIdentities, deletions),
                                            (index, result) -> answered.set(true)));
            return member.epoch();
        });
        ensemble.await(
                "nodes of ZooKeeper clients are deleted",
                () -> answered.get() || controls.onLoop(() -> ensemble.newest().epoch() != epoch));
    }

    /** Returns all that the access lists above some nodes name. */
    private static List<AccessList.Identity> identities(PathReader reader, List<String> paths) {
        return paths.stream()
                .map(path -> path.substring(0, Math.max(1, path.lastIndexOf('/'))))
                .distinct()
                .map(reader::access)
                .flatMap(access -> access.grants().stream())
                .map(AccessList.Grant::to)
                .distinct()
                .toList();
    }

    /**
     * Returns the paths of nodes that only ZooKeeper clients can see, because they are not valid keys. Children come
     * before their parents.
     */
    private List<String> hiddenPaths(List<Entry> entries) {
        PathReader reader = new PathReader(ensemble.newest().state());
        Set<String> known = new HashSet<>();
        entries.forEach(entry -> known.add(entry.key().toString()));
        List<String> paths = new ArrayList<>();
        if (reader.descendants("/") > known.size()) {
            collect(reader, "/", paths);
            paths.removeAll(known);
        }
        return paths;
    }

    private static void collect(PathReader reader, String path, List<String> paths) {
        for (String child : reader.children(path)) {
            collect(reader, path.equals("/") ? path + child : path + "/" + child, paths);
        }
        if (!path.equals("/")) {
            paths.add(path);
        }
    }

    private Left look() {
        return controls.onLoop(() -> {
            List<Entry> entries = entries();
            return new Left(sessionsToEnd(), keysToDelete(entries), hiddenPaths(entries));
        });
    }

    private List<Long> sessionsToEnd() {
        Set<SessionId> kept = keptSessions();
        return ensemble.newest().state().sessions().stream()
                .map(SessionView::id)
                .filter(id -> !kept.contains(new SessionId(id)))
                .toList();
    }

    private Set<SessionId> keptSessions() {
        Set<SessionId> kept = new HashSet<>();
        for (ClientSession open : controls.sessions()) {
            if (isKept(open)) {
                kept.add(open.id());
            }
        }
        return kept;
    }

    private boolean isKept(ClientSession open) {
        TestClient client = clientOf(open);
        return open.client() == operator || (client != null && client.keeps());
    }

    private @Nullable TestClient clientOf(ClientSession open) {
        return ensemble.clients().stream()
                .filter(client -> client.backend() == open.client())
                .findFirst()
                .orElse(null);
    }

    private List<Key> keysToDelete(List<Entry> entries) {
        Set<SessionId> kept = keptSessions();
        Set<Key> needed = new HashSet<>();
        List<Key> others = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.owner() != null && kept.contains(entry.owner())) {
                for (Key above = entry.key(); !above.isRoot(); above = parent(above)) {
                    needed.add(above);
                }
            } else {
                others.add(entry.key());
            }
        }
        others.removeAll(needed);
        others.sort(Comparator.reverseOrder());
        return others;
    }

    private static Key parent(Key key) {
        return key.parent().orElse(Key.ROOT);
    }

    private List<Entry> entries() {
        return ensemble.newest().state().snapshot(Key.ROOT).entries().stream()
                .filter(entry -> !entry.key().isRoot())
                .toList();
    }

    /** Deletes entries, and returns whether all of them still existed. */
    private boolean delete(List<Key> keys) {
        int most = operator.capabilities().maxCommitSize();
        for (int from = 0; from < keys.size(); from += most) {
            List<Key> some = keys.subList(from, Math.min(keys.size(), from + most));
            Commit.Builder deletion = Commit.builder();
            some.forEach(deletion::delete);
            CompletableFuture<CommitResult> deleted = operatorSession().commit(deletion.build());
            // Each look runs the members, so no other thread has to wake up.
            int looks = 0;
            while (looks < LOOKS_AT_ONCE && !isOver(deleted, some)) {
                looks++;
            }
            ensemble.await("entries are deleted", () -> isOver(deleted, some));
            if (deleted.isCompletedExceptionally() && isRefused(deleted)) {
                // The ensemble has removed an empty parent itself, so look again.
                return false;
            }
        }
        return true;
    }

    private boolean isOver(CompletableFuture<CommitResult> deletion, List<Key> keys) {
        return deletion.isDone()
                || controls.onLoop(() -> keys.stream()
                        .allMatch(key -> ensemble.newest().state().get(key).isEmpty()));
    }

    /** Returns whether a commit failed because of a concurrent change. Throws any other failure. */
    private static boolean isRefused(CompletableFuture<CommitResult> failed) {
        try {
            failed.join();
            return false;
        } catch (CompletionException e) {
            if (e.getCause() instanceof CommitFailedException) {
                return true;
            }
            throw e;
        }
    }

    private Session operatorSession() {
        Session open = session;
        if (open == null || open.state().isTerminal()) {
            open = operator.open(SessionOptions.builder("quorate-testing")
                            .timeout(OPERATOR_TIMEOUT)
                            .namespace(Key.ROOT)
                            .build())
                    .join();
            session = open;
        }
        return open;
    }

    // ---- finding

    /** Waits briefly until clients hold no resources, and returns the remaining ones, one line each. */
    List<String> awaitNone() {
        List<List<String>> found = new ArrayList<>(List.of(List.of()));
        boolean none = ensemble.comesAbout(GRACE, () -> {
            found.set(0, controls.onLoop(this::find));
            return found.get(0).isEmpty();
        });
        return none ? List.of() : found.get(0);
    }

    private List<String> find() {
        Map<SessionId, List<String>> owned = new HashMap<>();
        for (Entry entry : entries()) {
            if (entry.owner() != null) {
                owned.computeIfAbsent(entry.owner(), id -> new ArrayList<>())
                        .add(entry.key().toString());
            }
        }
        List<String> leaks = new ArrayList<>();
        Set<SessionId> open = new HashSet<>();
        for (ClientSession found : controls.sessions()) {
            open.add(found.id());
            if (!isKept(found)) {
                describe(found, owned.getOrDefault(found.id(), List.of()), leaks);
            }
        }
        for (SessionView view : ensemble.newest().state().sessions()) {
            if (!open.contains(new SessionId(view.id()))) {
                leaks.add("session " + view.id() + " of '" + view.ownerName() + "': "
                        + (view.ownerName().startsWith("zookeeper-client-")
                                ? "close this ZooKeeper client in the test that opened it, which may be an earlier one"
                                : "its client is gone and the ensemble still has it"));
            }
        }
        return leaks;
    }

    private void describe(ClientSession found, List<String> entries, List<String> leaks) {
        TestClient client = clientOf(found);
        String owner = found.options().ownerName();
        if (client == null) {
            leaks.add("session " + found.id() + " of '" + owner
                    + "' is open: the test has opened this client and must close it"
                    + (entries.isEmpty() ? "" : "; it owns " + entries)
                    + (found.openWatches().isEmpty() ? "" : "; it watches " + found.openWatches()));
            return;
        }
        for (String entry : entries) {
            leaks.add("entry " + entry + " of '" + owner
                    + "': close the lease, latch, election or other recipe that holds it");
        }
        for (String watch : found.openWatches()) {
            leaks.add("watch " + watch + " of '" + owner
                    + "': close the watcher, latch, election or breaker it belongs to");
        }
    }

    /** Returns the running threads of clients, one line each. */
    static List<String> liveThreads(Set<String> owners) {
        ThreadGroup root = Objects.requireNonNull(Thread.currentThread().getThreadGroup());
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] all = new Thread[root.activeCount() * 2 + 16];
        int count = root.enumerate(all);
        List<String> leaks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Thread thread = all[i];
            if (owners.stream().anyMatch(owner -> isOf(owner, thread.getName()))) {
                leaks.add("thread " + thread.getName() + " still runs" + where(thread));
            }
        }
        return leaks;
    }

    /** Returns the position in the code of the test or application, if there is one. */
    private static String where(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .filter(frame -> !frame.getClassName().startsWith("java.")
                        && !frame.getClassName().startsWith("jdk.")
                        && !frame.getClassName().startsWith("io.quorate.client."))
                .findFirst()
                .map(frame -> ", at " + frame)
                .orElse("");
    }

    private static boolean isOf(String owner, String thread) {
        return thread.startsWith("quorate-callback-" + owner + "-") || thread.equals("quorate-timer-" + owner);
    }
}
