package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.job.Schedule;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An ensemble outlives a reload of the application, so its threads have the former context class loader. */
final class ReloadTest {

    private final ClassLoader former = Thread.currentThread().getContextClassLoader();
    private final ClassLoader reloaded = new ClassLoader(former) {};
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final CountDownLatch allSeen = new CountDownLatch(3);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("ReferenceEquality")
    void userCodeRunsWithTheLoaderThatOpenedItsClient(boolean hasOwnExecutor) throws InterruptedException {
        // Its threads inherit the loader of the thread that submits their first task.
        ExecutorService executor = Executors.newCachedThreadPool();
        Consumer<String> note = code -> {
            ClassLoader loader = Thread.currentThread().getContextClassLoader();
            if (seen.add(loader == reloaded ? code : code + " with another loader")) {
                allSeen.countDown();
            }
        };
        Quorate.Builder builder = Quorate.builder().listener(event -> note.accept("listener"));
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                Quorate client =
                        openReloaded(hasOwnExecutor ? builder.callbackExecutor(executor) : builder, ensemble)) {
            client.startElection("reports", leadership -> note.accept("leader task"));
            client.startJob("export", Schedule.every(Duration.ofSeconds(1)), run -> note.accept("job"));
            allSeen.await();
        } finally {
            executor.shutdown();
        }

        assertThat(seen).containsOnly("listener", "leader task", "job");
        assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(former);
    }

    private Quorate openReloaded(Quorate.Builder builder, EmbeddedEnsemble ensemble) throws InterruptedException {
        Thread.currentThread().setContextClassLoader(reloaded);
        try {
            return builder.open(ensemble.backend());
        } finally {
            Thread.currentThread().setContextClassLoader(former);
        }
    }
}
