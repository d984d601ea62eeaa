package io.quorate.testing.junit;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.embedded.internal.session.ClientSession;
import io.quorate.embedded.internal.session.EnsembleControls;
import io.quorate.embedded.internal.tree.SessionView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds the resources that a test has left behind in its ensemble, and that it could have closed.
 *
 * <p>The test's thread creates it while the clients are open, calls {@link #inEnsemble}, closes the ensemble, and then
 * calls {@link #threads}. Closing is asynchronous, so each search repeats until it finds nothing or the grace ends.
 */
final class LeakDetector {

    private final TestEnsemble ensemble;
    private final EnsembleControls controls;
    private final Duration grace;
    private final List<TestClient> clients;

    /** Creates a detector for the present clients. {@code grace} is the time for resources to disappear. */
    LeakDetector(TestEnsemble ensemble, Duration grace) {
        this.ensemble = ensemble;
        this.controls = ensemble.controls();
        this.grace = grace;
        this.clients = ensemble.clients();
    }

    /** Returns the entries, watches and sessions that remain after the grace period, one line each. */
    List<String> inEnsemble() {
        return remaining(() -> {
            // A client holds some resources for itself, such as caches. The test cannot close those.
            clients.forEach(client -> client.resources().release());
            return controls.onLoop(this::find);
        });
    }

    /** Returns the threads of the closed clients that remain after the grace period, one line each. */
    List<String> threads() {
        return remaining(this::liveThreads);
    }

    private List<String> remaining(Supplier<List<String>> search) {
        List<String> found = new ArrayList<>();
        ensemble.comesAbout(grace, () -> {
            found.clear();
            found.addAll(search.get());
            return found.isEmpty();
        });
        return found;
    }

    /** Reads the state of the members, so it must run on their loop. */
    private List<String> find() {
        Map<SessionId, List<String>> owned = new HashMap<>();
        for (Entry entry : ensemble.newest().state().snapshot(Key.ROOT).entries()) {
            if (entry.owner() != null) {
                owned.computeIfAbsent(entry.owner(), id -> new ArrayList<>())
                        .add(entry.key().toString());
            }
        }
        List<String> leaks = new ArrayList<>();
        Set<SessionId> open = new HashSet<>();
        for (ClientSession found : controls.sessions()) {
            open.add(found.id());
            describe(found, owned.getOrDefault(found.id(), List.of()), leaks);
        }
        for (SessionView view : ensemble.newest().state().sessions()) {
            if (!open.contains(new SessionId(view.id()))) {
                leaks.add("session " + view.id() + " of '" + view.ownerName() + "': "
                        + (view.ownerName().startsWith("zookeeper-client-")
                                ? "close this ZooKeeper client in the test"
                                : "its client is gone and the ensemble still has it"));
            }
        }
        return leaks;
    }

    private void describe(ClientSession found, List<String> entries, List<String> leaks) {
        TestClient client = clients.stream()
                .filter(known -> known.backend() == found.client())
                .findFirst()
                .orElse(null);
        String owner = found.options().ownerName();
        if (client == null) {
            leaks.add("session " + found.id() + " of '" + owner
                    + "' is open: the test has opened this client and must close it"
                    + (entries.isEmpty() ? "" : "; it owns " + entries)
                    + (found.openWatches().isEmpty() ? "" : "; it watches " + found.openWatches()));
            return;
        }
        Key namespace = found.options().namespace();
        int prefix = namespace.isRoot() ? 0 : namespace.toString().length();
        for (String entry : entries) {
            // A client may declare that entries below a path of its namespace last as long as its session.
            if (!client.resources().keepsEntry(entry.substring(prefix))) {
                leaks.add("entry " + entry + " of '" + owner
                        + "': close the lease, latch, election or other recipe that holds it");
            }
        }
        for (String watch : found.openWatches()) {
            leaks.add("watch " + watch + " of '" + owner
                    + "': close the watcher, latch, election or other recipe that it belongs to");
        }
    }

    private List<String> liveThreads() {
        ThreadGroup root = Objects.requireNonNull(Thread.currentThread().getThreadGroup());
        while (root.getParent() != null) {
            root = root.getParent();
        }
        // The count is an estimate, and enumerate() silently drops the threads that do not fit.
        Thread[] all = new Thread[root.activeCount() * 2 + 16];
        int count = root.enumerate(all);
        List<String> leaks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Thread thread = all[i];
            if (clients.stream().anyMatch(client -> client.resources().hasCreated(thread))) {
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
                        && !frame.getClassName().startsWith("io.quorate.internal.client."))
                .findFirst()
                .map(frame -> ", at " + frame)
                .orElse("");
    }
}
