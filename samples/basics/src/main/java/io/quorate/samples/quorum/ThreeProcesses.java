package io.quorate.samples.quorum;

import io.quorate.samples.quorum.InstanceProcess.Line;
import io.quorate.samples.support.MemberFiles;
import io.quorate.samples.support.Timeline;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;

/**
 * Three processes of one {@link Application} elect a leader, count under a lock, change their configuration, and spare
 * a failing service. The leader is then killed while it holds the lock, and the other two continue. Each part checks
 * its result.
 */
public final class ThreeProcesses {

    private static final int PROCESSES = 3;
    private static final int GOAL = 9;

    /** ZooKeeper grants no session timeout below two ticks, and ends sessions only at a tick. */
    private static final int TICK_MILLIS = 500;

    /** Leaves a setting to curator-test. */
    private static final int DEFAULT = -1;

    private final Timeline timeline;
    private final Instances instances;

    private ThreeProcesses(Timeline timeline, Instances instances) {
        this.timeline = timeline;
        this.instances = instances;
    }

    /**
     * Without an argument, the processes form their own quorum. The argument {@code zookeeper} starts a ZooKeeper
     * server for them. Any other argument is the URI of a backend, where the run leaves a new namespace behind.
     */
    public static void main(String[] args) throws Exception {
        if (args.length == 0) {
            try (MemberFiles files = MemberFiles.write(PROCESSES)) {
                run("their own quorum", id -> "member:" + files.properties(id));
            }
        } else if (args.length > 1 || args[0].startsWith("embedded:") || args[0].startsWith("member:")) {
            throw new IllegalArgumentException("pass no argument for an embedded quorum, 'zookeeper' for a new"
                    + " ZooKeeper server, or one URI that three processes can share");
        } else if (args[0].equals("zookeeper")) {
            InstanceSpec spec = new InstanceSpec(null, DEFAULT, DEFAULT, DEFAULT, true, DEFAULT, TICK_MILLIS, DEFAULT);
            try (TestingServer server = new TestingServer(spec, true)) {
                run("a new ZooKeeper server", id -> "zookeeper://" + server.getConnectString());
            }
        } else {
            run("your backend", id -> args[0]);
        }
    }

    private static void run(String backend, IntFunction<String> uriOfProcess) throws IOException, InterruptedException {
        Timeline timeline = new Timeline();
        String namespace = "/demo-" + UUID.randomUUID().toString().substring(0, 8);
        timeline.tell("demo", "starts three processes on %s, in the namespace %s", backend, namespace);
        try (LocalService service = LocalService.start();
                Instances instances = new Instances(timeline)) {
            for (int id = 1; id <= PROCESSES; id++) {
                instances.start("member-" + id, List.of(uriOfProcess.apply(id), namespace, service.uri()));
            }
            instances.await(PROCESSES, "runs with ");

            ThreeProcesses demo = new ThreeProcesses(timeline, instances);
            InstanceProcess leader = demo.electLeader();
            demo.countUnderLock(leader);
            demo.changeConfiguration(leader);
            demo.openAndCloseBreakers(service);
            demo.crash(leader);
            instances.stop();
        }
        timeline.tell("demo", "has reached %d: nothing was lost, nothing happened twice", GOAL);
    }

    private InstanceProcess electLeader() throws IOException, InterruptedException {
        timeline.tell("ELECTION", "all three are candidates");
        // The first candidate wins. Choose the process whose crash hurts a quorum most.
        List<InstanceProcess> all = instances.running();
        InstanceProcess first = instances.lines("orders the writes").stream()
                .map(Line::from)
                .findAny()
                .orElse(all.get(0));
        instances.run(List.of(first), "join-election");
        instances.await(1, "leads ");
        instances.run(all.stream().filter(other -> !other.equals(first)).toList(), "join-election");
        return first;
    }

    private void countUnderLock(InstanceProcess lateWriter) throws IOException, InterruptedException {
        timeline.tell("LOCK", "all count to the goal; then one writes after its lease has ended");
        instances.run(instances.running(), "count");
        List<Integer> before = counted();
        instances.run(List.of(lateWriter), "write-too-late");
        check(counted().equals(before), "the backend accepted the write of a stale holder");
    }

    private void changeConfiguration(InstanceProcess publisher) throws IOException, InterruptedException {
        timeline.tell("CONFIG", "%s publishes goal=%d, and then goal=-1", publisher.name(), GOAL);
        instances.run(List.of(publisher), "publish-goal " + GOAL);
        instances.await(PROCESSES, "runs with " + new Application.Settings(GOAL));
        instances.run(List.of(publisher), "publish-goal -1");
        check(instances.lines("cannot publish").size() == 1, "a negative goal was published");
    }

    private void openAndCloseBreakers(LocalService service) throws IOException, InterruptedException {
        timeline.tell("BREAKER", "all call %s, which answers 503", service.uri());
        instances.run(instances.running(), "call-service");
        int calls = PROCESSES * Application.CALLS;
        int received = service.requests();
        // A single process without a breaker would exceed this bound.
        check(received > 0 && received < Application.CALLS, received + " calls reached the failing service");
        timeline.tell("service", "has received only %d of %d calls, and recovers", received, calls);
        service.repair();
        instances.run(instances.running(), "await-recovery");
    }

    private void crash(InstanceProcess leader) throws IOException, InterruptedException {
        timeline.tell("CRASH", "the leader dies while it holds the lock");
        instances.run(List.of(leader), "hold-lock");
        // On a stalled machine, the leadership may already have moved.
        int leaders = instances.lines("leads ").size()
                - instances.lines("stops leading").size();
        check(leaders <= 1, leaders + " processes lead at the same time");
        instances.kill(leader);
        timeline.tell("demo", "kills %s with SIGKILL; the others wait until its session times out", leader.name());

        instances.run(instances.running(), "count");
        instances.await(2, "leads ");
        List<Integer> expected = IntStream.rangeClosed(1, GOAL).boxed().toList();
        check(counted().equals(expected), "the processes counted " + counted() + " instead of " + expected);
    }

    private List<Integer> counted() {
        return instances.lines("counts ").stream()
                .map(line -> Integer.valueOf(line.text().split(" ", -1)[1]))
                .sorted()
                .toList();
    }

    private static void check(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(otherwise);
        }
    }
}
