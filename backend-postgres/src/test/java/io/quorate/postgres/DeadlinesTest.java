package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Key;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.Gate;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Calls of the driver that its network timeout does not limit. */
@Gate
final class DeadlinesTest extends ServerTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void largeWriteIntoASilentConnectionIsSentAgain(boolean usesTls) throws Exception {
        TcpProxy proxy = proxy();
        PGSimpleDataSource source = (PGSimpleDataSource) through(proxy);
        source.setSendBufferSize(64 << 10);
        if (usesTls) {
            server.administer("copy (select where false) to program 'openssl req -x509 -newkey rsa:2048 -nodes"
                    + " -subj /CN=localhost -keyout server.key -out server.crt'");
            server.set("ssl", "on");
            source.setSslMode("require");
        }
        Commit.Builder large = Commit.builder();
        for (int i = 0; i < 10; i++) {
            large.create(Key.of("k" + i), Bytes.utf8("x".repeat(500_000)));
        }
        Session session = session(source, TIMEOUT);
        await(session.commit(creating("a")));

        proxy.forth().hold(true);
        CompletableFuture<CommitResult> write = session.commit(large.build());
        try {
            eventually(() -> session.state() == SessionState.SUSPENDED);
        } finally {
            proxy.forth().hold(false);
        }

        assertThat(await(write).revision()).isPositive();
    }

    @Test
    void loginThatNeverEndsBlocksNoLaterAttempt() throws Exception {
        TcpProxy first = proxy();
        TcpProxy silent = proxy();
        silent.forth().hold(true);
        AtomicBoolean isSilent = new AtomicBoolean();
        @SuppressWarnings("serial")
        PGSimpleDataSource source = new PGSimpleDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return through(isSilent.get() ? silent : first).getConnection();
            }
        };
        PostgresBackend backend = backend(source);
        Session session = await(backend.open(SessionOptions.builder("a").build()));
        eventually(() -> server.query("select count(*) from pg_stat_activity where query = 'select 1'"
                        + " or query = 'listen ' || (select channel from quorate.sessions)")
                .equals("1"));
        isSilent.set(true);
        first.cut();
        CompletableFuture<CommitResult> write = session.commit(creating("a"));

        assertThat(await(backend.describe()).available()).isFalse();
        isSilent.set(false);

        assertThat(await(write).revision()).isPositive();
    }
}
