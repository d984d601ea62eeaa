package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.MemberStatus;
import io.quorate.leader.LeaderElection;
import io.quorate.lease.LockLease;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;

/**
 * Runs a lock, an election, a configuration and a breaker in each {@link Lifecycle}. A cell either works, or is refused
 * with advice that leads to a cell that works.
 */
@Gate
class LifecyclesTest {

    private static final String NAME = "orders";
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private enum Concurrency {
        NONE,
        METHODS,
        CLASSES_AND_METHODS
    }

    /** The settings of JUnit. */
    private record Mode(boolean oneInstance, Concurrency concurrency, boolean separateThread) {
        static final Mode PLAIN = new Mode(false, Concurrency.NONE, false);

        static Stream<Mode> all() {
            return Stream.of(false, true)
                    .flatMap(oneInstance -> Stream.of(Concurrency.values())
                            .flatMap(concurrency -> Stream.of(false, true)
                                    .map(separateThread -> new Mode(oneInstance, concurrency, separateThread))));
        }
    }

    private record Cell(Lifecycle lifecycle, Mode mode) {
        long distanceFromPlain() {
            return Stream.of(
                            lifecycle.registration() == Lifecycle.PLAIN.registration(),
                            lifecycle.place() == Lifecycle.PLAIN.place(),
                            lifecycle.kind() == Lifecycle.PLAIN.kind(),
                            mode.oneInstance() == Mode.PLAIN.oneInstance(),
                            mode.concurrency() == Mode.PLAIN.concurrency(),
                            mode.separateThread() == Mode.PLAIN.separateThread())
                    .filter(isSame -> !isSame)
                    .count();
        }
    }

    /** The configuration of the application. */
    public record Limits(int limit) {}

    @TempDir
    Path classes;

    @TestFactory
    Stream<DynamicTest> lifecycleWorksOrIsRefusedWithAdvice() throws IOException {
        return tests(cells().filter(cell -> cell.distanceFromPlain() <= 1).toList());
    }

    @TestFactory
    @Full
    @Execution(ExecutionMode.CONCURRENT)
    Stream<DynamicTest> eachCombinationWorksOrIsRefusedWithAdvice() throws IOException {
        return tests(cells().toList());
    }

    private static Stream<Cell> cells() {
        return Lifecycle.all().stream().flatMap(lifecycle -> Mode.all().map(mode -> new Cell(lifecycle, mode)));
    }

    private Stream<DynamicTest> tests(List<Cell> chosen) throws IOException {
        List<Cell> cells =
                chosen.stream().flatMap(LifecyclesTest::withAdvised).distinct().toList();
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none", "-nowarn", "-cp", System.getProperty("java.class.path"), "-d", classes.toString()));
        for (Lifecycle lifecycle :
                cells.stream().map(Cell::lifecycle).distinct().toList()) {
            Path file = classes.resolve(lifecycle.className() + ".java");
            arguments.add(Files.writeString(file, lifecycle.source()).toString());
        }
        assertThat(ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(System.out, System.err, arguments.toArray(String[]::new)))
                .as("exit code of the compiler")
                .isZero();
        return cells.stream().map(cell -> DynamicTest.dynamicTest(cell.toString(), () -> check(cell)));
    }

    /** Returns a cell, and the cells that its advice leads to. */
    private static Stream<Cell> withAdvised(Cell cell) {
        return Stream.concat(
                Stream.of(cell),
                cell.lifecycle().refusal(cell.mode().oneInstance()).stream()
                        .flatMap(refusal -> withAdvised(new Cell(refusal.followed(), cell.mode()))));
    }

    private void check(Cell cell) throws Exception {
        Optional<Lifecycle.Refusal> refusal =
                cell.lifecycle().refusal(cell.mode().oneInstance());
        if (refusal.isPresent()) {
            assertThat(failures(cell, new Application(cell, false, 0)))
                    .as("%s", cell)
                    .isNotEmpty()
                    .allSatisfy(failure -> assertThat(failure)
                            .hasMessageContaining(refusal.get().advice()));
            return;
        }
        int tests = (cell.lifecycle().kind() == Lifecycle.Kind.FACTORY ? 1 : 2)
                * (cell.mode().concurrency() == Concurrency.CLASSES_AND_METHODS ? 2 : 1);
        int together = cell.mode().concurrency() == Concurrency.NONE ? 0 : tests;

        Application tidy = new Application(cell, false, together);
        assertThat(failures(cell, tidy)).as("%s", cell).isEmpty();
        assertThat(tidy.ensembles)
                .as("%s", cell)
                .hasSize(tests)
                .allSatisfy(ensemble -> assertThat(ensemble.status())
                        .allMatch(member -> member.condition() == MemberStatus.Condition.STOPPED));

        assertThat(failures(cell, new Application(cell, true, together)))
                .as("%s", cell)
                .hasSize(tests)
                .allSatisfy(failure -> assertThat(failure)
                        .isInstanceOf(LeakError.class)
                        .hasMessageContainingAll(
                                "entry /locks/orders",
                                "entry /leaders/orders",
                                "watch /config/orders",
                                "watch /breakers"));
    }

    private List<Throwable> failures(Cell cell, Application application) throws Exception {
        Mode mode = cell.mode();
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            Class<?> tests = loader.loadClass(cell.lifecycle().className());
            tests.getField("application").set(null, application);
            String junit = "junit.jupiter.execution.";
            EngineTestKit.Builder engine = EngineTestKit.engine("junit-jupiter")
                    .selectors(selectClass(tests))
                    .configurationParameter(
                            "junit.jupiter.testinstance.lifecycle.default",
                            mode.oneInstance() ? "per_class" : "per_method")
                    .configurationParameter(junit + "parallel.enabled", "" + (mode.concurrency() != Concurrency.NONE))
                    .configurationParameter(junit + "parallel.config.strategy", "fixed")
                    .configurationParameter(junit + "parallel.config.fixed.parallelism", "8")
                    .configurationParameter("quorate.test.leak-grace-millis", application.leaks ? "0" : "5000");
            if (mode.separateThread()) {
                engine.configurationParameter(junit + "timeout.default", "2 m")
                        .configurationParameter(junit + "timeout.thread.mode.default", "separate_thread");
            }
            if (mode.concurrency() == Concurrency.CLASSES_AND_METHODS) {
                engine.selectors(selectClass(loader.loadClass(tests.getName() + "Twin")));
            }
            return engine.execute().allEvents().failed().stream()
                    .flatMap(event -> event.getRequiredPayload(TestExecutionResult.class).getThrowable().stream())
                    .toList();
        }
    }

    /** The work of each test: expects an empty state, and changes it. */
    private static final class Application implements BiConsumer<Quorate, EmbeddedEnsemble> {

        final List<EmbeddedEnsemble> ensembles = new CopyOnWriteArrayList<>();
        final boolean leaks;
        private final int members;
        private final CountDownLatch overlap;

        /** {@code together} tests wait for each other while they hold the lock and lead. */
        Application(Cell cell, boolean leaks, int together) {
            this.leaks = leaks;
            this.members = cell.lifecycle().members();
            this.overlap = new CountDownLatch(together);
        }

        @Override
        public void accept(Quorate client, EmbeddedEnsemble ensemble) {
            ensembles.add(ensemble);
            assertThat(ensemble.status()).hasSize(members);
            try {
                use(client);
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }

        private void use(Quorate client) throws Exception {
            LockLease lease = client.lock(NAME).tryAcquire().orElseThrow();

            CountDownLatch leads = new CountDownLatch(1);
            LeaderElection election = client.startElection(NAME, leadership -> {
                leads.countDown();
                new CountDownLatch(1).await();
            });
            assertThat(leads.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();

            ConfigPublisher publisher = client.configPublisher(NAME);
            assertThat(publisher.history()).isEmpty();
            publisher.publish(ConfigUpdate.create().set("limit", "7"));
            ConfigWatcher<Limits> config = client.watchConfig(NAME, Limits.class);
            config.await(LIMIT);

            CircuitBreaker breaker = client.circuitBreaker(NAME);
            assertThat(breaker.call(() -> "closed")).isEqualTo("closed");
            breaker.transitionTo(CircuitBreaker.State.OPEN);
            // The only part of a breaker that a test can leak.
            Watcher<?> breakers = client.admin().watchCircuitBreakers();
            breakers.await(LIMIT);

            overlap.countDown();
            assertThat(overlap.await(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .as("the tests overlap")
                    .isTrue();
            if (!leaks) {
                lease.close();
                election.close();
                config.close();
                breakers.close();
            }
        }
    }
}
