package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SessionLoopTest extends ModelClients {

    private final List<Session> sessions = new ArrayList<>();
    private final List<QuorateException> failures = new ArrayList<>();

    private SessionLoop connected(Quorate client) {
        SessionLoop loop = new SessionLoop(client.context(), Runnable::run, sessions::add, failures::add);
        loop.connect();
        return loop;
    }

    /** Reports a failure, and returns how many milliseconds pass until the work begins again. */
    private long pauseOf(SessionLoop loop) {
        int before = sessions.size();
        long begun = time().ticker().nanos();
        loop.retry(refusal());
        time().runUntil(() -> sessions.size() > before);
        return Duration.ofNanos(time().ticker().nanos() - begun).toMillis();
    }

    @Test
    void pausesDoubleUntilTheWorkSucceeds() {
        SessionLoop loop = connected(open("a"));

        assertThat(Stream.generate(() -> pauseOf(loop)).limit(9).toList())
                .containsExactly(100L, 200L, 400L, 800L, 1600L, 3200L, 6400L, 10_000L, 10_000L);
        assertThat(loop.lastFailure()).contains(failures.get(8));

        loop.succeeded();
        assertThat(loop.lastFailure()).isEmpty();
        assertThat(pauseOf(loop)).isEqualTo(100);
    }

    @Test
    void workBeginsOnceAndAtOnceAfterAnExpiry() {
        SessionLoop loop = connected(open("a"));
        Session first = sessions.get(0);
        fixture().expire(first);
        eventually(() -> first.state().isTerminal(), "the session has expired");

        loop.retry(new SessionExpiredException(first.id()));
        loop.retry(new SessionExpiredException(first.id()));
        loop.retry(refusal());
        time().advance(MINUTE);

        assertThat(sessions).hasSize(2).doesNotHaveDuplicates();
        assertThat(failures).isEmpty();
    }

    @Test
    void connectEndsAPause() {
        SessionLoop loop = connected(open("a"));
        loop.retry(refusal());

        loop.connect();
        time().advance(MINUTE);

        assertThat(sessions).hasSize(2);
    }

    @Test
    void workThatThrowsIsRepeated() {
        Consumer<Session> work = session -> {
            sessions.add(session);
            if (sessions.size() == 1) {
                throw refusal();
            }
        };
        new SessionLoop(open("a").context(), Runnable::run, work, failures::add).connect();

        time().advance(MINUTE);

        assertThat(sessions).hasSize(2);
        assertThat(failures).hasSize(1);
    }

    @Test
    void loopOutlastsAnOutage() {
        fixture().stopService();
        SessionLoop loop = connected(openLazily("a"));
        eventually(() -> failures.size() >= 2, "two attempts have failed");
        assertThat(loop.isClosed()).isFalse();

        fixture().startService();

        eventually(() -> sessions.size() == 1, "the work has begun");
    }

    @Test
    void loopEndsWithItsClient() {
        Quorate client = open("a");
        SessionLoop loop = connected(client);
        await(client.closeAsync());

        loop.retry(new SessionClosedException("closed"));
        assertThat(loop.isClosed()).isTrue();
        time().advance(MINUTE);

        assertThat(failures).singleElement().isInstanceOf(SessionClosedException.class);
    }

    @Test
    void closedLoopCallsNoConsumer() {
        SessionLoop pausing = connected(open("a"));
        pausing.retry(refusal());
        SessionLoop connecting = connected(openLazily("b"));

        pausing.close();
        connecting.close();
        pausing.retry(refusal());
        pausing.connect();
        time().advance(MINUTE);

        assertThat(sessions).hasSize(1);
        assertThat(failures).hasSize(1);
    }

    @Test
    void backoffRefusesPausesOutOfRange() {
        assertThatIllegalArgumentException().isThrownBy(() -> new Backoff(Duration.ZERO, MINUTE));
        assertThatIllegalArgumentException().isThrownBy(() -> new Backoff(MINUTE.negated(), MINUTE));
        assertThatIllegalArgumentException().isThrownBy(() -> new Backoff(MINUTE, MINUTE.minusNanos(1)));
        assertThat(new Backoff(MINUTE, MINUTE).next()).isEqualTo(MINUTE);
    }
}
