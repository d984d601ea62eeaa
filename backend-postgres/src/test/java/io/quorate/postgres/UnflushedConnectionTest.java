package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.SessionExpiredException;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.kit.Exchange;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Single exchanges of a session that does not flush its locks. A renewal proves it for 58,680 ms. */
final class UnflushedConnectionTest extends PoolTest {

    private SessionConnection session;
    private long number;

    @BeforeEach
    void openWithoutAListener() {
        Database unflushed = new Database(
                pool.source, PostgresOptions.builder().flushLocks(false).build(), database.ticker());
        Notifications channel = new Notifications(unflushed, connections);
        channel.close();
        SessionOptions options =
                SessionOptions.builder("a").timeout(Duration.ofMinutes(1)).build();
        session = SessionConnection.open(unflushed, connections, channel, options, () -> {});
    }

    @AfterEach
    void closeSession() {
        session.close();
    }

    private Exchange.Reply enqueue(boolean maintains) {
        Exchange.Write write = new Exchange.Write.Enqueue(List.of(Key.of("q")), "w", null, true);
        return session.exchange(new Exchange(++number, 0, Set.of(), Set.of(), List.of(write), List.of(), maintains));
    }

    @Test
    void onlyAFlushedReplyRenews() {
        assertThat(enqueue(false).renews()).isFalse();
        assertThat(enqueue(true).renews()).isTrue();
    }

    @Test
    void unflushedReplyDoesNotHelpToSurviveACrash() {
        advance(Duration.ofMillis(58_679));
        enqueue(false);
        advance(Duration.ofMillis(1));

        run(CrashSqlTest.CRASH);

        assertThatThrownBy(() -> enqueue(false)).isInstanceOf(SessionExpiredException.class);
    }

    @Test
    void fenceGetsTheStampOfAnUnflushedReply() {
        enqueue(false);

        long id = session.id().value();
        assertThat(session.unflushedState())
                .containsExactly(id, Long.parseLong(run("select stamp from quorate.session(" + id + ")")));
    }
}
