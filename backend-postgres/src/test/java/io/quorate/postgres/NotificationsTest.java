package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.SessionExpiredException;
import io.quorate.SessionId;
import io.quorate.spi.kit.Exchange;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The listener, with session 1 as a subscriber that watches and session 2 as one that does not. */
final class NotificationsTest extends PoolTest {

    private record Client(SessionId id, boolean isWatching, long seenRevision, AtomicInteger news)
            implements Notifications.Subscriber {
        @Override
        public void onNews() {
            news.incrementAndGet();
        }
    }

    private final Client watcher = new Client(new SessionId(1), true, 900, new AtomicInteger());
    private final Client idle = new Client(new SessionId(2), false, 900, new AtomicInteger());

    private void start(boolean isPooled) {
        pool.imitatesPooler = isPooled;
        notifications.add(watcher);
        if (isPooled) {
            awaitReadings(1);
            eventually(() -> pool.count("setNetworkTimeout") == 2);
            awaitReadings(2);
        } else {
            eventually(() -> watcher.news().get() == 1);
        }
    }

    /** Lets time pass, and waits for more than a whole round of a listener that polls. */
    private long pollsAfter(int millis) {
        advance(Duration.ofMillis(millis));
        awaitReadings(6);
        return pool.count("sessions_with_news");
    }

    @Test
    void notificationReachesOnlyItsSession() {
        start(false);
        notifications.add(idle);

        run("notify " + notifications.channel() + ", '2'");

        eventually(() -> idle.news().get() == 1);
        assertThat(watcher.news()).hasValue(1);
        assertThat(pool.opened).hasSize(1);
    }

    @Test
    void closeReturnsAConnectionThatNoLongerListens() {
        start(false);

        notifications.close();

        assertThat(pool.lent).isEmpty();
        assertThat(SharedDatabase.run(pool.last(), "select pg_listening_channels()"))
                .isEmpty();
    }

    @Test
    void listenerRunsOnlyWhileThereIsASession() {
        start(true);

        notifications.remove(watcher);
        eventually(pool.lent::isEmpty);

        notifications.add(watcher);
        eventually(() -> pool.lent.size() == 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sessionGetsTheListenersConnectionIfLoginsFail(boolean isPooled) throws SQLException {
        start(isPooled);
        pool.failures.put("getConnection", refusal("53300"));

        assertThat(take(Connections.Use.SESSION).isOpen()).isTrue();

        assertThat(pool.count(isPooled ? "select 1" : "unlisten")).isEqualTo(1);
        assertThatThrownBy(() -> take(Connections.Use.SESSION)).hasMessageContaining("refused");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unusedConnectionIsCheckedAndDroppedIfItIsDead(boolean isPooled) {
        pool.imitatesPooler = isPooled;
        pool.failures.put("select 1", new SQLException("dead"));
        notifications.add(idle);
        eventually(() -> pool.count("setNetworkTimeout") == 2);
        awaitReadings(1);

        advance(Duration.ofSeconds(5));
        awaitReadings(2);
        assertThat(pool.count("select 1")).isZero();
        advance(Duration.ofMillis(1));

        eventually(() -> pool.count("abort") == 1);
        assertThat(pool.count("sessions_with_news")).isZero();
    }

    @Test
    void pollWakesOnlyASessionWithNews() {
        start(true);
        assertThat(pollsAfter(5)).isEqualTo(1);
        assertThat(watcher.news()).hasValue(0);

        run("insert into quorate.changes values (1, 901, '/a')");

        assertThat(pollsAfter(5)).isEqualTo(2);
        assertThat(watcher.news()).hasValue(1);
    }

    @Test
    void writeOfASessionBringsBackFrequentPolls() {
        start(true);
        SessionConnection session = open(() -> {});
        assertThat(pollsAfter(4000)).isEqualTo(1);

        session.exchange(new Exchange(1, 0, Set.of(), Set.of(), List.of(), List.of(), false));
        assertThat(pollsAfter(5)).isEqualTo(1);

        session.exchange(new Exchange(
                2, 0, Set.of(), Set.of(), List.of(new Exchange.Write.Dequeue(Key.of("a"))), List.of(), false));
        assertThat(pollsAfter(0)).isEqualTo(2);
    }

    @Test
    void refusedPollWakesTheWatchersAndKeepsTheConnection() {
        start(true);
        pool.failures.put("sessions_with_news", refusal("42501"));

        advance(Duration.ofMillis(5));

        eventually(() -> watcher.news().get() == 1);
        assertThat(pool.lent).containsExactly(pool.opened.get(0));
    }

    private SessionConnection open(Runnable onNews) {
        return open(Duration.ofMinutes(1), onNews);
    }

    @Test
    void sessionSubscribesUntilItEndsOrCloses() {
        SessionConnection session = open(idle::onNews);
        eventually(() -> {
            run("select quorate.notify('{" + session.id().value() + "}', 0)");
            return idle.news().get() > 0;
        });

        session.close();
        assertThat(notifications.isNeeded()).isFalse();

        open(() -> {}).endSession();
        assertThat(notifications.isNeeded()).isFalse();
    }

    @Test
    void listenerKeepsItsConnectionForTheNextSession() {
        start(false);
        SessionConnection session = open(() -> {});
        run("update quorate.sessions set ended = true");
        assertThatThrownBy(() -> session.exchange(new Exchange(1, 0, Set.of(), Set.of(), List.of(), List.of(), false)))
                .isInstanceOf(SessionExpiredException.class);

        notifications.close();

        assertThat(pool.lent).hasSize(2);
    }
}
