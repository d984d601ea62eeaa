package io.quorate.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.spi.SessionEvent;
import io.quorate.support.Gate;
import io.quorate.support.NeedsPostgres;
import io.quorate.support.postgres.PostgresServer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** On PostgreSQL, the provider skips its reads while a lock has never had {@code lockAtLeastFor}. */
@Gate
@NeedsPostgres
final class OnPostgresTest {

    private static final Duration HOUR = Duration.ofHours(1);

    private final List<SessionEvent.Operation> operations = new CopyOnWriteArrayList<>();
    private final PostgresServer server = PostgresServer.start();
    private final Quorate ana = Quorate.builder()
            .marksNamespace(false)
            .listener(event -> {
                if (event instanceof SessionEvent.OperationEnded ended) {
                    operations.add(ended.operation());
                }
            })
            .open(server.uri());
    private final Quorate ben = Quorate.open(server.uri());
    private final QuorateLockProvider ofAna = new QuorateLockProvider(ana);
    private final QuorateLockProvider ofBen = new QuorateLockProvider(ben);

    OnPostgresTest() throws InterruptedException {}

    @AfterEach
    void close() {
        ana.close();
        ben.close();
        server.close();
    }

    private static Optional<SimpleLock> lock(QuorateLockProvider provider, String name, Duration atLeast) {
        return provider.lock(new LockConfiguration(Instant.now(), name, HOUR, atLeast));
    }

    @Test
    void laterTasksOnlyTakeAndReleaseATicket() {
        lock(ofAna, "report", Duration.ZERO).orElseThrow().unlock();
        await().until(() -> operations.contains(SessionEvent.Operation.DEQUEUE));
        operations.clear();

        lock(ofAna, "report", Duration.ZERO).orElseThrow().unlock();

        await().until(() -> operations.contains(SessionEvent.Operation.DEQUEUE));
        assertThat(operations).containsExactly(SessionEvent.Operation.ENQUEUE, SessionEvent.Operation.DEQUEUE);
    }

    @Test
    void firstReservationOfAnotherInstanceCountsAtOnce() {
        for (int i = 0; i < 30; i++) {
            String name = i % 2 == 0 ? "report-" + i : "odd//name/../" + i;
            lock(ofAna, name, Duration.ZERO).orElseThrow().unlock();

            lock(ofBen, name, HOUR).orElseThrow().unlock();

            assertThat(lock(ofAna, name, Duration.ZERO)).as(name).isEmpty();
            assertThat(lock(ofAna, name, Duration.ZERO)).as(name).isEmpty();
        }
    }

    @Test
    void watchesOfAllProvidersAreBounded() {
        for (int i = 0; i < 300; i++) {
            lock(new QuorateLockProvider(ana), "order-" + i, Duration.ZERO)
                    .orElseThrow()
                    .unlock();
        }

        assertThat(server.query("select count(*) from quorate.watches where key like '/atomic-values/%'"))
                .isEqualTo("256");
    }

    @Test
    void extensionReservesALockThatWasNeverReserved() {
        lock(ofAna, "report", Duration.ZERO).orElseThrow().unlock();

        SimpleLock task = lock(ofAna, "report", Duration.ZERO).orElseThrow();
        task.extend(HOUR, HOUR).orElseThrow().unlock();

        assertThat(lock(ofAna, "report", Duration.ZERO)).isEmpty();
        assertThat(lock(ofBen, "report", Duration.ZERO)).isEmpty();
    }
}
