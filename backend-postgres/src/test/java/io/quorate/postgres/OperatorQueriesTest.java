package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.SessionId;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The answers that an operator gets. */
final class OperatorQueriesTest extends PoolTest {

    private final AtomicBoolean hasSessions = new AtomicBoolean();
    private final OperatorQueries queries = new OperatorQueries(database, connections, hasSessions::get);

    private String alert() throws Exception {
        return queries.describe().get().members().get(0).alert().orElse("");
    }

    @Test
    void healthyServerHasNoAlert() throws Exception {
        BackendView view = queries.describe().get();

        assertThat(view.available()).isTrue();
        assertThat(view.members())
                .containsExactly(new BackendView.Member(
                        "postgresql",
                        BackendView.Role.STANDALONE,
                        OptionalLong.of(0),
                        Optional.of(Duration.ZERO),
                        OptionalInt.of(0),
                        OptionalInt.of(2),
                        OptionalLong.empty(),
                        Optional.empty()));
        assertThat(pool.lent).isEmpty();
    }

    @Test
    void serverWithoutTheSchemaIsAvailable() throws Exception {
        try (Backend backend = PostgresBackend.create(
                pool.source, PostgresOptions.builder().schema("missing").build())) {
            BackendView view = backend.describe().get();

            assertThat(view.available()).isTrue();
            assertThat(view.members().get(0).role()).isEqualTo(BackendView.Role.STANDALONE);
            assertThat(backend.sessions().get()).isEmpty();
        }
    }

    @Test
    void quarantineAndBlockersAreReported() throws Exception {
        run(QUARANTINE + session(1, "obstacle = 'x', blocked_at = 'epoch'"));
        hold(LOCK_HEAD);

        BackendView view = queries.describe().get();

        assertThat(view.available()).isFalse();
        assertThat(view.members().get(0).alert().orElseThrow())
                .contains("wait for 60000 ms", "has to wait: x", "lock on the table head");
    }

    @Test
    void lockThatBlocksTheStatusIsNamed() throws Exception {
        hold("lock quorate.sessions");

        assertThat(alert()).contains("no session can be renewed", "holds a lock on the table sessions");
    }

    @ParameterizedTest
    @CsvSource({"true, 1500", "false, 50000"})
    void exhaustedPoolIsReportedSoonerOnceItHasWorked(boolean hasWorked, int limitMillis) throws Exception {
        hasSessions.set(hasWorked);
        pool.permits.drainPermits();
        CompletableFuture<BackendView> view = queries.describe();
        awaitReadings(1);

        advance(Duration.ofMillis(limitMillis - 1));
        awaitReadings(2);
        advance(Duration.ofMillis(1));

        assertThat(view.get().toString()).contains("pool is exhausted");
    }

    @Test
    void backlogIsLimitedAndCloseFailsIt() {
        pool.permits.drainPermits();
        SessionId id = new SessionId(1);
        queries.sessions();
        awaitReadings(1);
        List<CompletableFuture<Void>> backlog =
                Stream.generate(() -> queries.endSession(id)).limit(100).toList();
        assertThatThrownBy(queries.endSession(id)::get).hasMessageContaining("100 queries wait");

        queries.close();

        assertThat(backlog).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThatThrownBy(queries.endSession(id)::get).hasCauseInstanceOf(SessionClosedException.class);
    }

    @Test
    void endOfASessionIsConfirmedOnlyWithItsEntriesGone() throws Exception {
        run(owned(2, "/a") + PROMOTE);

        queries.endSession(new SessionId(1)).get();

        assertThatThrownBy(queries.endSession(new SessionId(2))::get).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void queryOnTheSpareReportsThePoolAndUsesItsOwnTimeout() throws Exception {
        BorrowedConnection spare = take(Connections.Use.SESSION);
        spare.setTimeout(Duration.ofSeconds(33));
        pool.permits.drainPermits();
        CompletableFuture<BackendView> view = queries.describe();
        awaitReadings(1);
        advance(Duration.ofSeconds(1));
        eventually(connections::isSpareWanted);

        connections.keep(spare);

        assertThat(view.get().toString()).contains("enlarge it");
        assertThat(pool.last().getNetworkTimeout()).isEqualTo(CONNECTION_TIMEOUT.toMillis());
    }
}
