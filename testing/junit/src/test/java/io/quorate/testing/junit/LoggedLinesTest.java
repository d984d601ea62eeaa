package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.support.Gate;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Checks the log of a process from an operator's point of view. */
@Gate
final class LoggedLinesTest {

    /** At this level, the log does not mention locks that their holders have released. */
    @Test
    void eachTermEachLossAndEachBreakerChangeIsLoggedOnce() throws IOException {
        assertThat(logOf(Story.class, "io\\.quorate\\.(?!embedded)"))
                .containsExactlyInAnyOrder(
                        "INFO Circuit breaker 'payments' is open now, and was closed; overridden: maintenance",
                        "INFO Circuit breaker 'payments' is closed now, and was open; decided by this instance",
                        "INFO This instance leads the leader latch 'billing' in term N",
                        "INFO This instance leads the leader latch 'billing' in term N",
                        "INFO This instance no longer leads the leader latch 'billing'; it has given up term N",
                        "WARN Session N has expired: what it held is lost, and the next operation opens a new session",
                        "WARN Lost lock 'orders' under token N: the backend did not confirm the session in time",
                        "WARN Lost locks [ana, ben] under token N: the backend did not confirm the session in time",
                        "WARN Lost the leadership of 'billing' under token N:"
                                + " the backend did not confirm the session in time");
    }

    @Test
    void shortTermsWriteFewLinesAndALongOneGetsBoth() throws IOException {
        String begun = "INFO This instance leads the leader election 'poller' in term N";
        String ended = "INFO This instance no longer leads the leader election 'poller'; it has given up term N";

        List<String> lines = logOf(Poller.class, "io\\.quorate\\.(leader|testing)");

        int mark = lines.indexOf("INFO The long term is about to end");
        // Four terms in each of two minutes.
        assertThat(lines.subList(0, mark - 1)).hasSize(16).containsOnly(begun, ended);
        assertThat(lines.subList(mark - 1, lines.size())).containsExactly(begun, lines.get(mark), ended);
    }

    @Test
    void debugLogTellsWhatLocksAndJobsDid() throws IOException {
        assertThat(logOf(Routine.class, "io\\.quorate\\.(lease|job)", debugLevels()))
                .map(line -> line.replaceAll("[N.]+ m?s\\b", "T").replaceAll("N-N-N\\S*Z", "DUE"))
                .containsExactly(
                        "DEBUG Acquired lock 'orders/eu' under token N after waiting T",
                        "DEBUG Did not acquire lock 'orders/eu' within T:"
                                + " it was busy, or the attempt failed or was cancelled",
                        "DEBUG Still waiting for lock 'orders/eu' after T",
                        "DEBUG Did not acquire lock 'orders/eu' within T:"
                                + " it was busy, or the attempt failed or was cancelled",
                        "DEBUG Released lock 'orders/eu' under token N after holding it for T",
                        "DEBUG Scheduled job 'report' starts its run of DUE under token N, T late",
                        "DEBUG Scheduled job 'report' ended its run of DUE after T: succeeded");
    }

    @Test
    void blockedLogStopsNoRecipeAndHoldsABoundedNumberOfLines() throws IOException {
        List<String> lines = logOf(BlockedLog.class, "io\\.quorate\\.(?!embedded)", debugLevels());

        assertThat(lines)
                .hasSizeLessThan(2 * BlockedLog.LOCKS)
                .contains("INFO This instance leads the leader latch 'billing' in term N")
                .containsOnlyOnce("WARN The log was too slow, so N lines about locks, elections and jobs were dropped");
    }

    private static String[] debugLevels() {
        return Stream.of("lease", "leader", "job")
                .map(name -> "-Dorg.slf4j.simpleLogger.log.io.quorate." + name + "=debug")
                .toArray(String[]::new);
    }

    /** Two instances with this URI do not share locks. */
    @Test
    void clientWithAPrivateQuorumWarnsOnce() throws IOException {
        assertThat(logOf(TwoPrivateQuorums.class, "io.quorate.embedded.EmbeddedBackendProvider"))
                .hasSize(2)
                .allMatch(line -> line.startsWith("INFO ") && line.contains("private to this client"))
                .anyMatch(line -> line.contains("embedded:?members=N"));
    }

    /**
     * Runs a program in a separate process, because this one has no log. Returns the lines of the loggers that match a
     * pattern.
     */
    private static List<String> logOf(Class<?> program, String loggers, String... settings) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
                "-Dorg.slf4j.simpleLogger.showThreadName=false"));
        command.addAll(List.of(settings));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(output).doesNotContain("Exception");
        return output.lines()
                .filter(Pattern.compile(loggers).asPredicate())
                .map(line -> line.replaceAll(loggers + "\\S* - ", "").replaceAll("0x\\w+|\\d+", "N"))
                .toList();
    }

    /** Opens two clients by URI. */
    static final class TwoPrivateQuorums {

        private TwoPrivateQuorums() {}

        public static void main(String[] args) throws InterruptedException {
            for (String uri : List.of("embedded:", "embedded:?members=3")) {
                Quorate.open(uri).close();
            }
        }
    }

    /** A program in which nothing goes wrong. */
    static final class Routine {

        private Routine() {}

        public static void main(String[] args) throws InterruptedException {
            try (VirtualEnsemble ensemble = VirtualEnsemble.start(1)) {
                Quorate quorate = ensemble.client("shop").quorate();
                DistributedLock other = ensemble.client("other").quorate().lock("orders/eu");
                LockLease lease = quorate.lock("orders/eu").acquire();
                other.tryAcquire(Duration.ZERO).ifPresent(LockLease::close);
                other.tryAcquire(Duration.ofSeconds(15)).ifPresent(LockLease::close);
                lease.close();
                ScheduledJob job = quorate.startJob("report", Schedule.every(Duration.ofHours(1)), run -> {});
                ensemble.clock().advance(Duration.ofHours(1));
                job.close();
            }
        }
    }

    /** Has terms of 20 milliseconds for 90 seconds, and then one of 3 seconds among further short ones. */
    static final class Poller {

        private Poller() {}

        public static void main(String[] args) {
            try (VirtualEnsemble ensemble = VirtualEnsemble.start(1)) {
                Quorate quorate = ensemble.client("shop").quorate();
                AtomicBoolean isNextLong = new AtomicBoolean();
                LeaderElection election = LeaderElection.builder("poller")
                        .asyncTask(term -> {
                            CompletableFuture<Void> end = new CompletableFuture<>();
                            boolean isLong = isNextLong.getAndSet(false);
                            quorate.context().schedule(Duration.ofMillis(isLong ? 3_000 : 20), () -> {
                                if (isLong) {
                                    LoggerFactory.getLogger(Poller.class).info("The long term is about to end");
                                }
                                end.complete(null);
                            });
                            return end;
                        })
                        .build(quorate);
                election.start();
                ensemble.clock().advance(Duration.ofSeconds(90));
                isNextLong.set(true);
                ensemble.clock().advance(Duration.ofSeconds(10));
                election.close();
            }
        }
    }

    /** Uses locks, a latch and a job while the log takes no line. It has only one thread for callbacks. */
    static final class BlockedLog {

        static final int LOCKS = 2_500;

        private static final Duration LIMIT = Duration.ofSeconds(60);

        private BlockedLog() {}

        public static void main(String[] args) throws InterruptedException {
            ExecutorService callbacks = Executors.newSingleThreadExecutor();
            try (Quorate quorate = Quorate.builder().callbackExecutor(callbacks).open("embedded:")) {
                CompletableFuture<Void> resumed = new CompletableFuture<>();
                System.setErr(new PrintStream(System.out, true, StandardCharsets.UTF_8) {
                    @Override
                    public void println(String line) {
                        resumed.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
                        super.println(line);
                    }
                });
                work(quorate);
                if (!resumed.complete(null)) {
                    System.out.println("Exception: a recipe has waited for the log");
                }
            } finally {
                callbacks.shutdown();
            }
        }

        private static void work(Quorate quorate) throws InterruptedException {
            for (int i = 0; i < LOCKS; i++) {
                quorate.lock("orders").acquire(LIMIT).close();
            }
            try (LeaderLatch latch = quorate.leaderLatch("billing")) {
                latch.start();
                latch.await(LIMIT);
            }
            CountDownLatch runs = new CountDownLatch(2);
            quorate.startJob("report", Schedule.every(Duration.ofSeconds(1)), run -> runs.countDown());
            if (!runs.await(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("the job waits for the log");
            }
        }
    }

    /** A program that loses some leases and releases others. */
    static final class Story {

        private Story() {}

        public static void main(String[] args) throws InterruptedException {
            try (VirtualEnsemble ensemble = VirtualEnsemble.start(1)) {
                VirtualClient client = ensemble.client("shop");
                Quorate quorate = client.quorate();
                quorate.lock("given-back").acquire().close();
                LockLease lock = quorate.lock("orders").acquire();
                LockLease several = quorate.multiLock(List.of("ana", "ben")).acquire();
                LeaderLatch latch = quorate.leaderLatch("billing");
                latch.start();
                long term = latch.await().term();
                CircuitBreaker breaker = quorate.circuitBreaker("payments");
                ensemble.clock().advance(Duration.ofSeconds(5));
                breaker.override(ManualOverride.forcedOpen("maintenance", Duration.ofHours(1)));
                ensemble.clock().advance(Duration.ofSeconds(5));
                breaker.clearOverride();
                ensemble.clock().advance(Duration.ofSeconds(5));

                client.pause(Duration.ofSeconds(30));
                ensemble.clock().advance(Duration.ofSeconds(35));

                // The latch leads again. Closing the client releases its leases.
                if (lock.isHeld() || several.isHeld() || latch.await().term() <= term) {
                    throw new IllegalStateException("nothing was lost");
                }
            }
        }
    }
}
