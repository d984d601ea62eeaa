package io.quorate.cli;

import static io.quorate.cli.TestBackends.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.cli.TestBackends.Kind;
import io.quorate.lease.LockLease;
import io.quorate.postgres.PostgresFence;
import io.quorate.support.Full;
import io.quorate.support.postgres.PostgresServer;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Moves between all kinds of backends. */
@Timeout(180)
@Full
final class MoveTest {

    @AutoClose
    private static final TestBackends BACKENDS = new TestBackends();

    @ParameterizedTest
    @CsvSource({
        "EMBEDDED,ZOOKEEPER", "ZOOKEEPER,POSTGRESQL", "POSTGRESQL,EMBEDDED",
        "ZOOKEEPER,EMBEDDED", "POSTGRESQL,ZOOKEEPER", "EMBEDDED,POSTGRESQL"
    })
    void applicationContinuesAfterAMove(Kind from, Kind to) throws Exception {
        String source = BACKENDS.create(from);
        String target = BACKENDS.create(to);
        Shop shop = new Shop();
        try (Quorate old = Quorate.open(source)) {
            shop.fill(old);
            LockLease lease = shop.work(old);

            // Only the URI of ZooKeeper has a path. A move to PostgreSQL may drop it without a question.
            String allow = to == Kind.POSTGRESQL ? "" : " --allow other-namespace";
            TransferScene.succeeds("move --yes --uri " + source + " --to " + target + allow);

            assertThat(lease.isHeld()).isFalse();
            try (Quorate moved = Quorate.open(target)) {
                shop.check(moved);
                shop.work(moved);
            }
            assertThat(shop.dueTimes).doesNotHaveDuplicates();
            assertThatThrownBy(() -> old.lock("orders").acquire(Duration.ofMinutes(1)))
                    .matches(BackendUnavailableException.Reason.MOVED::isReasonOf)
                    .hasMessageContaining(
                            URI.create(target).getPort() + URI.create(target).getPath())
                    .hasMessageNotContaining("@");
        }
    }

    @ParameterizedTest
    @EnumSource
    void moveUnderLoadLosesNoWriteAndNoExclusion(Kind from) throws Exception {
        String source = BACKENDS.create(from);
        String target = BACKENDS.create(Kind.EMBEDDED);
        AtomicLong acknowledged = new AtomicLong();
        AtomicLong highestToken = new AtomicLong();
        Queue<LockLease> leases = new ConcurrentLinkedQueue<>();
        ExecutorService threads = Executors.newCachedThreadPool();
        try (Quorate old = Quorate.open(source)) {
            Future<?> writer = threads.submit(() -> {
                while (true) {
                    acknowledged.set(old.atomicLong("sold").addAndGet(1));
                }
            });
            Future<?> locker = threads.submit(() -> {
                while (true) {
                    LockLease lease = old.lock("lock-" + leases.size()).acquire();
                    leases.add(lease);
                    highestToken.set(lease.token());
                    old.lock("other").acquire().close();
                }
            });
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> acknowledged.get() > 10 && leases.size() > 10);

            run(0, "move", "--uri", source, "--to", target, "--yes", "--allow=other-namespace");

            assertThat(leases).noneMatch(LockLease::isHeld);
            assertThatThrownBy(writer::get).hasCauseInstanceOf(QuorateException.class);
            assertThatThrownBy(locker::get).hasCauseInstanceOf(QuorateException.class);
        } finally {
            threads.shutdownNow();
        }
        try (Quorate moved = Quorate.open(target)) {
            assertThat(moved.atomicLong("sold").get()).isBetween(acknowledged.get(), acknowledged.get() + 1);
            assertThat(TestBackends.token(moved)).isGreaterThan(highestToken.get());
        }
    }

    @Test
    void transactionIsFencedAfterAMoveToPostgres(@TempDir Path directory) throws Exception {
        String source = BACKENDS.create(Kind.EMBEDDED);
        run(0, "config", "publish", "prices", "discount=5", "--uri", source);
        Path file = directory.resolve("shop.backup");
        run(0, "backup", file, "--uri", source);
        run(0, "restore", file, "--uri", source, "--clients-stopped", "--replace", "--yes");
        String target = BACKENDS.create(Kind.POSTGRESQL);
        run(0, "move", "--uri", source, "--to", target);
        URI place = URI.create(target);

        try (Quorate client = Quorate.open(target);
                Connection connection = PostgresServer.dataSource(
                                place.getPort(), place.getPath().substring(1), PostgresServer.USER)
                        .getConnection()) {
            connection.setAutoCommit(false);
            LockLease lease = client.lock("orders").acquire();
            PostgresFence.of(client).protect(connection, lease);
            connection.commit();

            PostgresFence.of(client).protect(connection, lease);
            lease.closeAsync().join();
            assertThatThrownBy(connection::commit).matches(PostgresFence::isRefusal);
        }
    }
}
