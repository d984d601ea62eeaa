package io.quorate.remote;

import io.quorate.remote.ServerFaults.Holders;
import io.quorate.remote.ServerFaults.Trial;
import io.quorate.remote.ServerProcesses.Fault;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Times the hand-overs in the scenarios of {@link ServerFaults}, and prints one row for each fault. */
public final class ServerFaultsBenchmark {

    private interface Scenario {
        void play(ServerFaults faults) throws Exception;
    }

    private ServerFaultsBenchmark() {}

    /** Takes a directory for the servers' files. */
    public static void main(String[] args) throws Exception {
        Path directory = Files.createDirectories(Path.of(args[0]));
        for (Fault fault : Fault.values()) {
            measure(directory, faults -> faults.hitEachServer(fault));
        }
        measure(directory, ServerFaults::slowDownAllServers);
        measure(directory, ServerFaults::cutOffLeaderForSevenSeconds);
        measure(directory, ServerFaults::freezeLeaderWithLongSessions);
        measure(directory, ServerFaults::freezeFollowerOverTls);
    }

    private static void measure(Path directory, Scenario scenario) throws Exception {
        Path own = Files.createTempDirectory(directory, "servers");
        try (ServerFaults faults = new ServerFaults(own, ServerFaultsBenchmark::print)) {
            scenario.play(faults);
        }
    }

    private static void print(Trial trial, Holders curator, Holders quorate) throws Exception {
        System.out.printf("| %s | %s | %s |%n", trial, timeHandOver(curator), timeHandOver(quorate));
    }

    private static String timeHandOver(Holders holders) throws Exception {
        long kept = holders.kept();
        long start = System.nanoTime();
        holders.handOver();
        Duration taken = Duration.ofNanos(System.nanoTime() - start);
        return "%d of %d | %d ms".formatted(kept, holders.count(), taken.toMillis());
    }
}
