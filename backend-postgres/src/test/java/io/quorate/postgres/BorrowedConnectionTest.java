package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.core.BaseConnection;
import org.postgresql.jdbc.PreferQueryMode;

/** The application gets its connection back unchanged, or not at all. */
final class BorrowedConnectionTest extends PoolTest {

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> null);

    BorrowedConnectionTest() {
        timer.setRemoveOnCancelPolicy(true);
        pool.driver.setOptions("-c statement_timeout=77s");
        pool.driver.setSocketTimeout(88);
    }

    private BorrowedConnection borrow() throws SQLException {
        return BorrowedConnection.from(pool.source.getConnection(), CONNECTION_TIMEOUT, timer);
    }

    private String settings() throws SQLException {
        Connection driver = pool.last();
        return driver.getAutoCommit() + " " + driver.getNetworkTimeout() + " "
                + SharedDatabase.run(driver, "show statement_timeout");
    }

    @Test
    void settingsAreChangedAndRestored() throws Exception {
        BorrowedConnection connection = borrow();
        assertThat(settings()).isEqualTo("true 50000 0");

        connection.close();
        connection.abort();

        assertThat(settings()).isEqualTo("false 88000 77s");
        assertThat(connection.isOpen()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"false, 0 1", "true, 77s 0"})
    void serverKeepsNoStateBehindAPooler(boolean isPooled, String timeoutAndStatements) throws SQLException {
        pool.imitatesPooler = isPooled;
        pool.driver.setPrepareThreshold(1);
        pool.driver.setPreferQueryMode(PreferQueryMode.EXTENDED_CACHE_EVERYTHING);
        BorrowedConnection connection = borrow();
        connection.execute("select 1");

        String state = connection.readRow(
                connection.prepareOften(
                        "select current_setting(?) || ' ' || count(*) from pg_prepared_statements",
                        "statement_timeout"),
                row -> row.getString(1));

        assertThat(state).isEqualTo(timeoutAndStatements);
    }

    @Test
    void connectionIsDroppedIfItsTimeoutsCannotBeRestored() throws Exception {
        BorrowedConnection connection = borrow();
        pool.failures.put("set statement_timeout", refusal("57014"));

        connection.close();

        assertThat(pool.count("abort")).isEqualTo(1);
        assertThat(pool.lent).isEmpty();
    }

    @Test
    void abortClosesTheSocketEvenIfThePoolCannotAbort() throws Exception {
        pool.failures.put("abort", new UnsupportedOperationException());

        borrow().abort();

        assertThat(pool.last().isClosed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"unwrap", "prepareStatement"})
    void connectionThatFailsAtFirstIsReturned(String call) {
        pool.failures.put(call, new SQLException("broken"));

        assertThatThrownBy(this::borrow).hasMessage("broken");

        assertThat(pool.lent).isEmpty();
        assertThat(timer.getQueue()).isEmpty();
    }

    @Test
    void returnedConnectionLeavesNoTimer() throws Exception {
        for (Consumer<BorrowedConnection> end :
                List.<Consumer<BorrowedConnection>>of(BorrowedConnection::close, BorrowedConnection::abort)) {
            BorrowedConnection connection = borrow();
            connection.closeLaterIf(Duration.ofDays(1), () -> true);
            connection.closeLaterIf(Duration.ofDays(1), () -> true);

            end.accept(connection);

            assertThat(timer.getQueue()).isEmpty();
        }
    }

    /** The timer has no thread, so the test runs its ticks of 200 ms. */
    private void tick(int count) {
        for (int i = 0; i < count; i++) {
            timer.getQueue().element().run();
        }
    }

    @Test
    void watchdogClosesTheSocketOnlyAfterTheWholeLimit() throws Exception {
        BaseConnection driver = pool.source.getConnection().unwrap(BaseConnection.class);
        Watchdog watchdog = new Watchdog(driver.getQueryExecutor(), timer);
        Duration limit = Duration.ofSeconds(1);

        assertThatThrownBy(() -> watchdog.within(limit, () -> {
                    tick(6);
                    throw new SQLException("in time");
                }))
                .hasMessage("in time");
        tick(10);
        assertThat(driver.isClosed()).isFalse();

        assertThatThrownBy(() -> watchdog.within(limit, () -> {
                    tick(7);
                    return driver.getSchema();
                }))
                .hasMessage("a request took longer than 1000 ms")
                .hasCauseInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void ordinaryWarningIsNoFailure() throws Exception {
        BorrowedConnection connection = borrow();

        // The server warns that the session does not own this lock.
        assertThat(connection.<String>queryRow(row -> row.getString(1), "select pg_advisory_unlock(1)"))
                .isEqualTo("f");
    }
}
