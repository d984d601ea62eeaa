package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionExpiredException;
import io.quorate.SessionId;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.kit.Exchange;
import io.quorate.spi.kit.KeyRange;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Single exchanges of a session whose timeout is a minute. */
final class SessionConnectionTest extends PoolTest {

    private static final String CALL = ".exchange(";
    private static final String SILENT_SESSIONS = "select count(*) from quorate.sessions where id <= 2";
    private static final Exchange.Write ENQUEUE = new Exchange.Write.Enqueue(List.of(Key.of("q")), "w", null, true);

    private SessionConnection session;
    private long number;

    @BeforeEach
    void openWithoutAListener() {
        notifications.close();
        session = open(Duration.ofMinutes(1));
    }

    private SessionConnection open(Duration timeout) {
        return open(timeout, () -> {});
    }

    private Exchange.Reply exchange(boolean maintains, Exchange.Write... writes) {
        return session.exchange(new Exchange(++number, 0, Set.of(), Set.of(), List.of(writes), List.of(), maintains));
    }

    private void failOnce(SQLException failure) {
        pool.failures.put(CALL, failure);
        assertThatThrownBy(() -> exchange(false)).isInstanceOf(QuorateException.class);
        pool.failures.clear();
    }

    @Test
    void serverNeverGetsAShorterTimeoutThanTheClient() {
        open(Duration.ofMillis(500).plusNanos(1));

        assertResult("select min(timeout_ms) from quorate.sessions", "501");
    }

    @Test
    void sessionExpiresIfTheServerHasLostItsLastRenewal() {
        String opening = run("select max(stamp) from quorate.sessions");
        exchange(false);
        run("update quorate.sessions set stamp = " + opening);

        assertThatThrownBy(() -> exchange(false)).isInstanceOf(SessionExpiredException.class);

        assertResult(EPOCH, "1 t");
        session.close();
        open(Duration.ofMinutes(1));
        assertThat(pool.opened).as("the next session inherits the connection").hasSize(1);
    }

    @Test
    void maintenanceEndsSessionsThatWereSilentForATimeout() {
        exchange(false);
        advance(Duration.ofMillis(59_999));
        exchange(true);
        advance(Duration.ofMillis(1));
        exchange(false);
        assertResult(SILENT_SESSIONS, "2");

        exchange(true);

        assertResult(SILENT_SESSIONS, "0");
    }

    @ParameterizedTest
    @CsvSource({"30000, 0", "30001, 2"})
    void longOutageGivesOtherSessionsANewTimeout(int outageMillis, String left) {
        exchange(true);
        advance(Duration.ofSeconds(30));
        exchange(true);
        failOnce(new SQLException("broken"));
        advance(Duration.ofMillis(outageMillis));

        exchange(true);

        assertResult(SILENT_SESSIONS, left);
        assertThat(pool.lent).containsExactly(pool.opened.get(1));
    }

    @Test
    void writeWaitsForTheLongestTimeoutAfterAPromotion() {
        exchange(true);
        run(PROMOTE);
        assertThat(exchange(true, ENQUEUE).postponed()).isTrue();
        advance(Duration.ofMillis(59_999));
        assertThat(exchange(false, ENQUEUE).postponed()).isTrue();
        advance(Duration.ofMillis(1));

        assertThat(exchange(false, ENQUEUE).results()).hasSize(1);
    }

    /** A renewal proves the session for 58,680 ms. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sessionSurvivesAFailoverOnlyWhileProven(boolean isQuarantined) {
        String failover = PROMOTE + "select quorate.checked_head(false);" + head("quarantined = " + isQuarantined);
        for (int i = 0; i < 2; i++) {
            advance(Duration.ofMillis(58_679));
            run(failover);
            exchange(false);
        }

        advance(Duration.ofMillis(58_680));
        run(failover);

        assertThatThrownBy(() -> exchange(false)).isInstanceOf(SessionExpiredException.class);
    }

    @Test
    void lateSessionSurvivesALosslessFailoverButNoRestore() {
        Database lossless = new Database(
                pool.source, PostgresOptions.builder().losslessFailover(true).build(), database.ticker());
        session = SessionConnection.open(
                lossless,
                connections,
                notifications,
                SessionOptions.builder("a").build(),
                () -> {});
        try {
            advance(Duration.ofHours(1));
            run(PROMOTE);
            assertThat(exchange(false).postponed()).isFalse();

            advance(Duration.ofHours(1));
            run(RESTORE);
            assertThatThrownBy(() -> exchange(false)).isInstanceOf(SessionExpiredException.class);
        } finally {
            session.close();
        }
    }

    @Test
    void stampAgesFromItsArrival() throws Exception {
        hold("lock quorate.head");
        FutureTask<Exchange.Reply> slow = new FutureTask<>(() -> exchange(false));
        new Thread(slow).start();
        eventually(() -> !run("select pid from pg_locks where not granted").isEmpty());
        advance(Duration.ofMinutes(1));
        other("commit");
        slow.get();

        exchange(true);

        assertResult(SILENT_SESSIONS, "2");
    }

    @Test
    void ticketsAreRefusedOnlyWhileTheDiskIsFull() {
        run(before("insert on quorate.entries", "raise disk_full"));
        assertThat(exchange(false, ENQUEUE).postponed()).isTrue();
        assertThat(exchange(false, ENQUEUE).results()).singleElement().isInstanceOf(Exchange.Result.Failed.class);

        run("discard temp");

        assertThat(exchange(false, ENQUEUE).results()).singleElement().isInstanceOf(Exchange.Result.Enqueued.class);
    }

    @Test
    void timeoutDoublesUntilASlowExchangeGetsThrough() throws Exception {
        List<Integer> seconds = new ArrayList<>();
        for (int failures : List.of(1, 0, 4)) {
            for (int i = 0; i < failures; i++) {
                failOnce(new SQLException("slow", new SocketTimeoutException()));
            }
            exchange(false);
            seconds.add(pool.last().getNetworkTimeout() / 1000);
        }

        assertThat(seconds).containsExactly(60, 30, 240);
    }

    @Test
    void refusedConnectionIsGivenUpOnlyForAnotherOne() {
        for (SQLException failure :
                List.of(refusal("42501"), new SQLException("no standby", SqlFailures.NOT_REPLICATED))) {
            failOnce(failure);
            pool.failures.put("getConnection", refusal("53300"));
            exchange(false);
        }
        assertThat(pool.lent).containsExactly(pool.opened.get(0));

        failOnce(refusal("42501"));
        exchange(false);
        exchange(false);

        assertThat(pool.lent).containsExactly(pool.opened.get(1));
    }

    @Test
    void brokenConnectionIsReturnedAtOnce() {
        failOnce(refusal("57P01"));

        assertThat(pool.lent).isEmpty();
    }

    @Test
    void connectionToAStandbyIsDropped() throws Exception {
        failOnce(refusal(SqlFailures.STANDBY));

        assertThat(pool.last().isClosed()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"QR002, true", "42501, false"})
    void failedOpeningDropsOnlyAConnectionToAStandby(String state, boolean isDropped) throws SQLException {
        pool.failures.put("open_session", refusal(state));

        assertThatThrownBy(() -> open(Duration.ofMinutes(1))).isInstanceOf(QuorateException.class);

        assertThat(pool.last().isClosed()).isEqualTo(isDropped);
        assertThat(pool.lent).doesNotContain(pool.last());
    }

    @Test
    void endReturnsAWorkingConnection() throws Exception {
        session.endSession();
        session.close();

        assertResult(SESSIONS, "1 f, 2 f");
        assertThat(pool.lent).isEmpty();
        assertThat(pool.last().isClosed()).isFalse();
        assertThatThrownBy(() -> exchange(false)).hasMessageContaining("the session is closed");
    }

    @Test
    void closeBreaksTheConnection() throws Exception {
        session.close();

        assertThat(pool.last().isClosed()).isTrue();
    }

    @Test
    void listenerLearnsWhetherAndSinceWhenASessionWatches() {
        Set<KeyRange> range = Set.of(new KeyRange(Key.of("a"), KeyRange.Depth.ENTRY));

        session.exchange(new Exchange(1, 0, range, Set.of(), List.of(), List.of(), false));
        assertThat(session.isWatching()).isTrue();
        assertThat(session.seenRevision()).isEqualTo(1000);

        session.exchange(new Exchange(2, 0, Set.of(), range, List.of(), List.of(), false));
        assertThat(session.isWatching()).isFalse();
        assertResult("table quorate.watches", "");
    }

    @Test
    void backupExpectsTheLeapOfANewEpoch() {
        Instant now = Instant.parse("2026-01-01T00:00:03Z");

        assertThat(session.leapAfter(1000, now)).isEqualTo(29_000);
        assertThat(session.leapAfter(31_000, now)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"08006", "42501"})
    void closeEndsTheWaitForAnotherConnection(String state) {
        failOnce(refusal(state));
        pool.permits.drainPermits();
        FutureTask<Exchange.Reply> reply = new FutureTask<>(() -> exchange(false));
        new Thread(reply).start();
        eventually(pool.permits::hasQueuedThreads);

        session.close();

        assertThatThrownBy(reply::get)
                .hasMessageContaining(state.equals("08006") ? "no working connection" : "the session is closed");
    }

    @Test
    void replyHasTheResultsReadsAndChanges() {
        run(entries("/old", "/gone") + owned(2, "/owned"));
        KeyRange all = new KeyRange(Key.of("/"), KeyRange.Depth.CHILDREN);
        Commit commit = Commit.builder()
                .update(Key.of("old"), Bytes.utf8("v"))
                .delete(Key.of("gone"))
                .build();

        Exchange.Reply reply = session.exchange(new Exchange(
                1,
                0,
                Set.of(all),
                Set.of(),
                List.of(new Exchange.Write.Apply(commit)),
                List.of(new Exchange.Read(all, true)),
                false));

        Entry updated = new Entry(Key.of("old"), Bytes.utf8("v"), 10, 1001, null, Instant.EPOCH);
        assertThat(reply.results()).containsExactly(new Exchange.Result.Applied(1001));
        assertThat(reply.reads().get(0))
                .containsExactlyInAnyOrder(
                        updated, new Entry(Key.of("owned"), null, 10, 10, new SessionId(2), Instant.EPOCH));
        assertThat(reply.changes())
                .isEqualTo(Map.of(Key.of("old"), Optional.of(updated), Key.of("gone"), Optional.empty()));
    }

    @Test
    void ticketsAheadAreListedOnRequest() {
        Exchange.Write blind = new Exchange.Write.Enqueue(List.of(Key.of("q")), "w", null, false);

        assertThat(exchange(false, blind, blind, ENQUEUE).results())
                .map(result ->
                        ((Exchange.Result.Enqueued) result).queues().get(0).size())
                .containsExactly(1, 1, 3);
    }

    @Test
    void inheritedConnectionGetsTheTimeoutsOfAnOpening() throws Exception {
        BorrowedConnection kept = take(Connections.Use.SESSION);
        kept.setTimeout(Duration.ofSeconds(33));
        connections.keep(kept);
        pool.failures.put(".versions()", refusal("57014"));
        assertThatThrownBy(() -> open(Duration.ofMinutes(1))).isInstanceOf(QuorateException.class);
        assertThat(pool.last().getNetworkTimeout()).isEqualTo(50_000);

        pool.failures.clear();
        open(Duration.ofMinutes(1));

        // The driver needs the extra second to cancel a call that waits for a standby.
        assertThat(pool.last().getNetworkTimeout()).isEqualTo(51_000);
    }
}
