package io.quorate.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Finds sleeps in all modules. It reads sources, because only the arguments tell some sleeps from other waits. */
final class HiddenSleepTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern TEST_CODE = Pattern.compile("/src/test/|/testing/(backend-kit|postgres|recipes)/");

    /** The published backend kit cannot use {@link RealTime}. It polls, and delays packets. */
    private static final Set<String> SLEEPERS = Set.of("RealTimeFixture.java", "TcpProxy.java");

    private static final String CLOCK = "(nanoTime|currentTimeMillis|Instant\\.now)\\(\\)";
    private static final String TIMED_WAIT =
            "\\s*\\.(await|tryAcquire|get|poll|join|orTimeout|completeOnTimeout)\\([^)]";

    private static final Pattern WAIT_ON_NOTHING = anyOf(
            "new (CountDownLatch|Semaphore|CompletableFuture|\\w+Queue)(<\\w*>)?\\(\\d*\\)" + TIMED_WAIT,
            "currentThread\\(\\)" + TIMED_WAIT,
            "never" + TIMED_WAIT);

    private static final Pattern SLEEP = anyOf(
            "(Thread|[A-Z]*SECONDS|MINUTES)\\s*(\\.|::)sleep\\b",
            "(parkNanos|parkUntil|delayedExecutor|sleepUninterruptibly|coroutines\\.delay)\\b",
            "(pollDelay|setDefaultPollDelay)\\((?!Duration\\.ZERO)",
            "(?<=\\.)during\\(",
            "until\\(\\s*\\(\\)\\s*->\\s*(true\\)|[\\w.]*" + CLOCK + ")",
            "untilAsserted\\(\\(\\) -> \\{\\}",
            "while \\([\\w.]*" + CLOCK + "[^{&|]*\\{\\s*(Thread\\.\\w+\\(\\);\\s*)?\\}");

    @Test
    @Gate
    void testsSleepOnlyThroughRealTime() throws IOException {
        assertThat(find(SLEEP, file -> isTestCode(file) && !SLEEPERS.contains(name(file))))
                .as("sleeps: use virtual time or wait for a condition; if real time must pass, call RealTime")
                .isEmpty();
    }

    @Test
    @Gate
    void noCodeWaitsForAnEventThatCannotHappen() throws IOException {
        assertThat(find(WAIT_ON_NOTHING, file -> true))
                .as("timed waits on nothing: call RealTime in a test, and schedule a task in other code")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Thread.sleep(5)",
                "TimeUnit.MILLISECONDS.sleep(5)",
                "LockSupport.parkNanos(5)",
                "CompletableFuture.delayedExecutor(5, SECONDS)",
                "await().pollDelay(time)",
                "await().during(time)",
                "await().until(() -> true)",
                "await().untilAsserted(() -> {})",
                "await().until(() -> System.nanoTime() > end)",
                "while (System.nanoTime() < end) { Thread.onSpinWait(); }",
                "new CountDownLatch(1).await(5, SECONDS)",
                "new CompletableFuture<>().get(5, SECONDS)",
                "Thread.currentThread().join(5)",
                "never.await(5, SECONDS)"
            })
    void disguisedSleepIsDetected(String code) {
        assertThat(code).matches(SLEEP.asPredicate().or(WAIT_ON_NOTHING.asPredicate()));
    }

    @Test
    void conditionThatIsFalseOnceDoesNotStayTrue() {
        AtomicBoolean asked = new AtomicBoolean();

        assertThatThrownBy(() -> RealTime.assertStaysTrue(Duration.ofSeconds(1), "quiet", () -> asked.getAndSet(true)))
                .hasMessageContaining("quiet");
    }

    private static Pattern anyOf(String... patterns) {
        return Pattern.compile("\\b(" + String.join("|", patterns) + ")");
    }

    private static boolean isTestCode(Path file) {
        return TEST_CODE.matcher(file.toString().replace('\\', '/')).find();
    }

    private static List<String> find(Pattern pattern, Predicate<Path> scope) throws IOException {
        List<Path> files = sources(ROOT).stream().filter(scope).toList();
        assertThat(files).as("sources").isNotEmpty();
        List<String> found = new ArrayList<>();
        for (Path file : files) {
            pattern.matcher(Files.readString(file)).results().forEach(match -> found.add(file + ": " + match.group()));
        }
        return found;
    }

    private static List<Path> sources(Path directory) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.sorted().toList()) {
                String name = name(child);
                if (Files.isDirectory(child) && !name.matches("\\..*|node_modules|target")) {
                    found.addAll(sources(child));
                } else if (name.matches(".*\\.(java|kt)") && !name.equals("HiddenSleepTest.java")) {
                    found.add(child);
                }
            }
        }
        return found;
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
