package io.quorate.postgres;

import static io.quorate.postgres.Connections.Use.BACKGROUND;
import static io.quorate.postgres.Connections.Use.QUERY;
import static io.quorate.postgres.Connections.Use.SESSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** How {@link Connections} shares the connections of a pool that has too few. */
final class BorrowingTest extends PoolTest {

    private BorrowedConnection takeLast() throws SQLException {
        BorrowedConnection last = take(SESSION);
        pool.permits.drainPermits();
        return last;
    }

    private void awaitQueue(int length) {
        eventually(() -> pool.permits.getQueueLength() == length);
    }

    @Test
    void keptConnectionServesTheNextSessionButNoQuery() throws Exception {
        BorrowedConnection kept = take(SESSION);
        connections.keep(kept);

        connections.release(take(QUERY));
        assertThat(pool.opened).hasSize(2);
        assertThat(pool.lent).hasSize(1);
        connections.release(take(SESSION));
        assertThat(take(SESSION)).isSameAs(kept);
        assertThat(kept.isOpen()).isTrue();
    }

    @Test
    void brokenConnectionIsNotKept() throws Exception {
        BorrowedConnection broken = take(SESSION);
        pool.last().close();

        connections.keep(broken);

        assertThat(pool.lent).isEmpty();
    }

    @Test
    void onlyAnUnusedConnectionReturnsToThePoolInTime() throws Exception {
        Connections brief = new Connections(new Database(
                pool.source,
                PostgresOptions.builder()
                        .connectionTimeout(Duration.ofSeconds(1))
                        .build(),
                database.ticker()));
        brief.keep(take(SESSION));
        BorrowedConnection used = brief.take(SESSION, CONNECTION_TIMEOUT, () -> true);

        brief.keep(take(SESSION));

        eventually(() -> !pool.lent.contains(pool.last()));
        assertThat(used.isOpen()).isTrue();
    }

    @Test
    void spareGoesToASessionThenAQueryThenTheListener() throws Exception {
        BorrowedConnection spare = takeLast();
        Future<BorrowedConnection> listener = request(BACKGROUND);
        Future<BorrowedConnection> query = request(QUERY);
        advance(Duration.ofSeconds(1));
        eventually(connections::isSpareWanted);

        for (Future<BorrowedConnection> next : List.of(request(SESSION), query, listener)) {
            connections.keep(spare);
            assertThat(next.get()).isSameAs(spare);
        }
        awaitQueue(0);
    }

    @Test
    void freeConnectionGoesToASessionElseToItsBorrower() throws Exception {
        pool.permits.drainPermits();
        Future<BorrowedConnection> listener = request(BACKGROUND);
        awaitQueue(1);
        Future<BorrowedConnection> query = request(QUERY);
        awaitQueue(2);
        advance(Duration.ofSeconds(1));
        eventually(connections::isSpareWanted);

        pool.permits.release();
        listener.get();
        Future<BorrowedConnection> session = request(SESSION);
        pool.permits.release();
        session.get();

        assertThat(query).isNotDone();
    }

    @Test
    void queryAsksForTheSpareOnlyAfterItsPatience() throws Exception {
        BorrowedConnection spare = takeLast();
        Future<BorrowedConnection> query = request(QUERY);

        advance(Duration.ofMillis(750));
        awaitReadings(2);
        assertThat(connections.isSpareWanted()).isFalse();
        connections.keep(spare);
        assertThat(take(SESSION)).isSameAs(spare);

        advance(Duration.ofMillis(9250));
        assertThatThrownBy(query::get).hasMessageEndingWith("its pool is exhausted, or the server does not answer");
        awaitQueue(0);
    }

    @Test
    void sessionKeepsItsPlaceInThePoolAfterItsLimit() throws Exception {
        pool.imitatesPooler = true;
        takeLast().close();

        assertThatThrownBy(() -> connections.take(SESSION, Duration.ZERO, () -> true))
                .hasMessageContaining("PgBouncer");

        pool.permits.release();
        eventually(() -> pool.opened.size() == 2 && pool.lent.isEmpty());
    }

    @Test
    void failureWaitsForASecondOnlyIfThereIsASpare() throws Exception {
        pool.failures.put("getConnection", new IllegalStateException("no login"));
        assertThatThrownBy(() -> take(SESSION)).hasMessageEndingWith(": no login");

        connections.setHasSpare(true);
        assertThatThrownBy(() -> take(BACKGROUND)).hasMessageEndingWith(": no login");
        Future<BorrowedConnection> session = request(SESSION);
        eventually(connections::isSpareWanted);
        advance(Duration.ofSeconds(1));

        assertThatThrownBy(session::get).hasMessageContaining("no login");
    }

    @Test
    void attemptsThatNeverReturnAreLimited() {
        pool.permits.drainPermits();
        for (int i = 0; i < 256; i++) {
            assertThatThrownBy(() -> connections.take(SESSION, Duration.ZERO, () -> true))
                    .hasMessageContaining("in time");
        }

        assertThatThrownBy(() -> connections.take(SESSION, Duration.ZERO, () -> true))
                .hasMessageContaining("socketTimeout");
    }

    @Test
    void interruptEndsTheWaitAndStaysSet() {
        pool.permits.drainPermits();
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> take(SESSION)).isInstanceOf(SQLException.class);

        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void closeReturnsAllConnectionsAndEndsAllRequests() throws Exception {
        BorrowedConnection kept = take(SESSION);
        BorrowedConnection late = takeLast();
        assertThatThrownBy(() -> connections.take(SESSION, Duration.ZERO, () -> true))
                .isInstanceOf(SQLException.class);
        awaitQueue(1);
        connections.keep(kept);

        connections.close();
        connections.keep(late);

        assertThat(pool.lent).isEmpty();
        assertThatThrownBy(() -> take(SESSION)).hasMessage("the backend is closed");
        awaitQueue(0);
    }

    @Test
    void driverWithoutAPoolIsNotCalledExhausted() throws SQLException {
        assertThat(new Connections(new Database(pool.driver, database.options(), database.ticker())).mayBePool())
                .isFalse();
        for (boolean isPooled : List.of(true, false)) {
            pool.imitatesPooler = isPooled;
            take(QUERY).close();
            assertThat(connections.hasSeenPooler()).isEqualTo(isPooled);
        }
    }

    @Test
    void threadsAreDaemonsWithoutTheCallersTenant() throws Exception {
        ThreadLocal<String> tenant = new InheritableThreadLocal<>();
        tenant.set("a");
        FutureTask<String> seen = new FutureTask<>(tenant::get);
        Thread thread = Connections.newThread("test", seen);
        tenant.remove();

        thread.start();

        assertThat(seen.get()).isNull();
        assertThat(thread.isDaemon()).isTrue();
    }
}
