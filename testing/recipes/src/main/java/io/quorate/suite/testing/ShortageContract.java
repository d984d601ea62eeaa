package io.quorate.suite.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.support.RealTime;
import io.quorate.testing.RecipeContract;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;

/** A client recovers after its process could start no threads, and its health check raises no false alarm. */
@Isolated("refuses threads in the whole JVM")
public abstract class ShortageContract extends RecipeContract {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String CALLBACKS = "quorate-callback-app";
    private static final String ALL = "all";
    /** A session may have two threads with the same name, of which the first starts the second. */
    private static final String SECOND = "second-of-a-kind";

    record Pool(int size) {}

    private final ThreadStarts starts = new ThreadStarts();

    /** Returns the kinds of threads without which a backend would still work, but slowly. */
    protected Set<String> threadsOfEachBackend() {
        return Set.of();
    }

    @AfterEach
    final void stopRecording() {
        starts.close();
    }

    @Test
    void idleClientStaysConnected() {
        Quorate client = open("app");

        assertThat(client.isConnected()).isTrue();
        RealTime.assertStaysTrue(fixture().sessionTimeout(), "the client is connected", client::isConnected);
    }

    /** Refuses all threads, and then each kind that an earlier case has tried to start. */
    @TestFactory
    @Execution(ExecutionMode.SAME_THREAD)
    Stream<DynamicTest> recipesWorkAfterThreadsWereRefused(@TempDir Path directory) throws Exception {
        Quorate operator = open("operator");
        starts.begin(directory);
        Set<String> tried = new HashSet<>();
        return Stream.iterate(Optional.of(ALL), Optional::isPresent, last -> nextCase(tried))
                .map(Optional::orElseThrow)
                .map(name -> dynamicTest(name, () -> recover(operator, name)));
    }

    private Optional<String> nextCase(Set<String> tried) {
        return Stream.concat(Stream.of(SECOND), starts.kinds().stream())
                .filter(kind -> !kind.endsWith("-operator") && tried.add(kind))
                .findFirst();
    }

    private Predicate<String> refusedIn(String name) {
        return switch (name) {
            case ALL -> kind -> true;
            case SECOND -> starts::isKindOfCurrentThread;
            default -> name::equals;
        };
    }

    /** One application loses its session during the shortage, and another one asks for its first session. */
    private void recover(Quorate operator, String name) throws InterruptedException {
        starts.deaths().clear();
        try (Backend first = fixture().newBackend();
                Backend second = fixture().newBackend();
                Quorate early = options("app").marksNamespace(true).openLazily(first);
                Quorate late = options("app").marksNamespace(true).openLazily(second)) {
            Application running = new Application(early, name + "-running");
            running.assertWorks(operator, 1);
            Session session = session(early);
            RealTime.sleep(Duration.ofMillis(2_500), "idle threads end");

            Application starting;
            Semaphore shortage = new Semaphore(0);
            int idle = name.equals(CALLBACKS) ? Collections.frequency(starts.alive(), CALLBACKS) : 0;
            starts.refuse(refusedIn(name));
            try {
                // Occupy the idle callback threads, which would stay for a minute.
                for (int i = 0; i < idle; i++) {
                    early.context().taskExecutor().execute(shortage::acquireUninterruptibly);
                }
                // A call may fail during the shortage.
                var unused = catchThrowable(second::describe);
                fixture().expire(session);
                starting = new Application(late, name + "-starting");
                RealTime.sleep(Duration.ofSeconds(3), "the clients notice the expiry, and their retries fail");
            } finally {
                starts.refuse(kind -> false);
                shortage.release(idle);
            }

            running.assertWorks(operator, 2);
            starting.assertWorks(operator, 2);
            await(second.describe());
            assertThat(starts.refusals()).as("the agent works").isNotEmpty();
            assertThat(starts.deaths()).isEmpty();
            for (String kind : threadsOfEachBackend()) {
                eventually(() -> Collections.frequency(starts.alive(), kind) == 2, "both backends have " + kind);
            }
        }
    }

    /** Uses the four main recipes under one name. */
    private final class Application {
        private final Quorate client;
        private final String name;
        private final AtomicLong term = new AtomicLong();
        private final ConfigWatcher<Pool> pool;
        private final CircuitBreaker breaker;
        private long checkedTerm;

        Application(Quorate client, String name) {
            this.client = client;
            this.name = name;
            this.pool = ConfigWatcher.builder(name, Pool.class).start(client);
            this.breaker = client.circuitBreaker(name);
            client.startElection(name, leadership -> {
                term.set(leadership.token());
                new CountDownLatch(1).await();
            });
        }

        /** The lock comes last, because a call could revive a client that would not recover by itself. */
        void assertWorks(Quorate operator, int size) throws InterruptedException {
            eventually(() -> term.get() > checkedTerm, name + " leads in a new term");
            checkedTerm = term.get();

            operator.configPublisher(name)
                    .publish(ConfigUpdate.create().set("size", "" + size).checkWithin(LIMIT));
            pool.await(LIMIT);
            eventually(() -> pool.current().value().size() == size, name + " has the new configuration");

            CircuitBreaker remote = operator.circuitBreaker(name);
            remote.override(ManualOverride.forcedOpen("repair", Duration.ofHours(1)));
            eventually(() -> breaker.state() == CircuitBreaker.State.OPEN, name + " obeys the override");
            remote.clearOverride();
            eventually(() -> breaker.state() == CircuitBreaker.State.CLOSED, name + " sees the override end");

            client.lock(name).acquire(LIMIT).close();
        }
    }
}
