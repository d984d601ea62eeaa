package io.quorate.embedded.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Measures the longest pause and the rate of a writer while a member leaves an ensemble of four, and while an empty one
 * joins. Each member has a process of its own. The argument is the number of entries that the new member has to copy.
 */
final class MemberChangeFigures {

    private static final int MEMBERS = 4;
    private static final int ROUNDS = 5;
    private static final int WARM_UP_SECONDS = 20;
    private static final int BATCH = 500;
    private static final int PENDING = 10;
    private static final int CHILDREN = 50_000;

    /** Enough for a million entries. */
    private static final int HEAP_MEGABYTES = 3_072;

    private final RunningMember member;
    private final List<Long> acknowledged = new ArrayList<>();
    private volatile boolean over;

    private MemberChangeFigures(RunningMember member) {
        this.member = member;
    }

    public static void main(String[] arguments) throws Exception {
        int entries = arguments.length == 0 ? 1_000 : Integer.parseInt(arguments[0]);
        Path directory = Files.createTempDirectory("quorate-members");
        try (ProcessEnsemble ensemble = new ProcessEnsemble(directory, MEMBERS, "1s")) {
            ensemble.ids().forEach(id -> ensemble.heap(id, HEAP_MEGABYTES));
            ensemble.startAll();
            awaitServing(ensemble);
            fill(ensemble.zooKeeperAddresses(), entries);
            measure("warm-up", ensemble.member(ensemble.leader().orElseThrow()).orElseThrow(), () -> {
                TimeUnit.SECONDS.sleep(WARM_UP_SECONDS);
                return "";
            });
            for (int i = 0; i < ROUNDS; i++) {
                change(ensemble);
            }
        }
        System.exit(0);
    }

    private static void change(ProcessEnsemble ensemble) throws Exception {
        int leader = ensemble.leader().orElseThrow();
        int changing = 1 + leader % MEMBERS;
        RunningMember asked = ensemble.member(leader).orElseThrow();
        measure("nothing changes", asked, () -> {
            TimeUnit.SECONDS.sleep(3);
            return "";
        });
        measure("a member leaves", asked, () -> changed(asked, "remove " + changing));
        ensemble.kill(changing);
        ensemble.wipe(changing);
        ensemble.start(changing);
        measure("a member joins", asked, () -> changed(asked, "add " + changing));
        awaitServing(ensemble);
    }

    private static String changed(RunningMember asked, String change) throws Exception {
        String answer = asked.ask(change).get();
        if (!answer.startsWith("changed")) {
            throw new IllegalStateException(change + ": " + answer);
        }
        return answer;
    }

    private static void awaitServing(ProcessEnsemble ensemble) throws InterruptedException {
        for (int id : ensemble.ids()) {
            while (ensemble.status(id).filter(ProcessEnsemble.Status::serves).isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(50);
            }
        }
    }

    private static void fill(String addresses, int entries) throws Exception {
        ZooKeeper client = new ZooKeeper(addresses, 30_000, event -> {});
        client.create("/written", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        List<CompletableFuture<Integer>> pending = new ArrayList<>();
        List<Op> ops = new ArrayList<>();
        for (int i = 0; i < entries; i++) {
            if (i % CHILDREN == 0) {
                ops.add(create("/figures-" + i / CHILDREN));
            }
            ops.add(create("/figures-" + i / CHILDREN + "/e" + i));
            if (ops.size() >= BATCH || i + 1 == entries) {
                CompletableFuture<Integer> done = new CompletableFuture<>();
                AsyncCallback.MultiCallback callback = (code, path, context, results) -> done.complete(code);
                client.multi(List.copyOf(ops), callback, null);
                pending.add(done);
                ops.clear();
            }
            if (pending.size() == PENDING || i + 1 == entries) {
                for (CompletableFuture<Integer> each : pending) {
                    if (each.get() != 0) {
                        throw new IllegalStateException("the entries were not created: " + each.get());
                    }
                }
                pending.clear();
            }
        }
        client.close();
    }

    private static Op create(String path) {
        return Op.create(path, new byte[10], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /** Writes without a pause while something happens. */
    private static void measure(String what, RunningMember member, Callable<String> change) throws Exception {
        MemberChangeFigures writer = new MemberChangeFigures(member);
        CompletableFuture<Void> writing = CompletableFuture.runAsync(writer::write);
        TimeUnit.MILLISECONDS.sleep(500);
        long began = System.nanoTime();
        String answer = change.call();
        double seconds = (System.nanoTime() - began) / 1e9;
        writer.over = true;
        writing.join();
        writer.report(what, seconds, answer);
    }

    private void write() {
        while (!over) {
            String answer = member.ask("update /written x -1").join();
            if (!answer.startsWith("committed")) {
                throw new IllegalStateException(answer);
            }
            acknowledged.add(System.nanoTime());
        }
    }

    private void report(String what, double seconds, String answer) {
        long longest = 0;
        for (int i = 1; i < acknowledged.size(); i++) {
            longest = Math.max(longest, acknowledged.get(i) - acknowledged.get(i - 1));
        }
        long span = acknowledged.get(acknowledged.size() - 1) - acknowledged.get(0);
        System.out.printf(
                "%-15s %4.1f s, longest pause %5.1f ms, %5.0f writes a second %s%n",
                what, seconds, longest / 1e6, acknowledged.size() * 1e9 / span, answer);
    }
}
