package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.LockLease;
import io.quorate.support.Gate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the log of a process from an operator's point of view. */
@Gate
final class LoggedLinesTest {

    /** The log does not mention leases that their holders have released. */
    @Test
    void eachLossAndEachBreakerChangeIsLoggedOnce() throws IOException {
        assertThat(logOf(Story.class, "io\\.quorate\\.(?!embedded)"))
                .containsExactlyInAnyOrder(
                        "INFO Circuit breaker 'payments' is open now, and was closed; overridden: maintenance",
                        "INFO Circuit breaker 'payments' is closed now, and was open; decided by this instance",
                        "WARN Session N has expired: what it held is lost, and the next operation opens a new session",
                        "WARN Lost lock 'orders' under token N: the backend did not confirm the session in time",
                        "WARN Lost locks [ana, ben] under token N: the backend did not confirm the session in time",
                        "WARN Lost the leadership of 'billing' under token N:"
                                + " the backend did not confirm the session in time");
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
    private static List<String> logOf(Class<?> program, String loggers) throws IOException {
        Process process = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
                        "-Dorg.slf4j.simpleLogger.showThreadName=false",
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName())
                .redirectErrorStream(true)
                .start();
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
