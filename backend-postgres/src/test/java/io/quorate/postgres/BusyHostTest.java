package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.Full;
import io.quorate.support.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Other work in the server may delay writes. It costs no lease, and {@code describe()} names it. */
@Full
final class BusyHostTest extends ServerTest {

    private final Backend backend = backend(server.dataSource());
    private final Quorate holder = client("holder", backend, TIMEOUT);
    private final Quorate rival = client("rival");
    private final LockLease kept = holder.lock("kept").acquire();
    private final LockLease released = holder.lock("a").acquire();
    private final CompletableFuture<LockLease> next = rival.lock("a").acquireAsync();

    BusyHostTest() throws InterruptedException {
        eventually(() -> server.query("select count(*) from quorate.watches where key = '"
                        + released.guard().key() + "'")
                .equals("2"));
    }

    @ParameterizedTest
    @CsvSource({
        "select from quorate.head for update, head",
        "select from quorate.entries for share, entries",
        "reindex table quorate.changes, changes",
        "'lock quorate.entries, quorate.watches, quorate.changes', entries"
    })
    void foreignLockOnlyDelaysAHandOver(String statement, String table) throws SQLException {
        Connection foreign = transaction();
        execute(foreign, statement);

        released.close();

        assertLeaseOutlastsATimeout();
        awaitAlert("the session of holder has to wait", "holds a lock on the table " + table);
        foreign.rollback();
        await(next);
        eventually(() -> alert().isEmpty());
    }

    @Test
    void errorThatRepeatsInEachCommitCostsNoLease() {
        server.query("""
                create function fail() returns trigger language plpgsql as 'begin raise ''not now''; end';
                create constraint trigger fail after delete on quorate.entries initially deferred
                    for each row execute function fail()""");

        released.close();

        assertLeaseOutlastsATimeout();
        awaitAlert("the session of holder has to wait: not now");
        server.query("create or replace function fail() returns trigger language plpgsql as 'begin return null; end'");
        await(next);
    }

    /** The notifying commit holds the server's lock while it waits for a standby that Quorate's commits ignore. */
    @Test
    void handOverComesWhileAnotherDatabaseBlocksNotifications() throws SQLException {
        Connection notifier = otherDatabase();
        // Only a reply that counts as flushed renews a session, so both routines must agree on the setting.
        server.query("""
                do $do$ begin
                    execute replace(pg_get_functiondef('quorate.commit_durably'::regproc), $$'on'$$, $$'local'$$);
                    execute replace(pg_get_functiondef('quorate.first_line'::regproc), $$'on'$$, $$'local'$$);
                end $do$""");
        awaitRenewals(await(holder.context().session()), 1);
        server.set("synchronous_standby_names", "missing");
        try {
            // The checkpointer applies that setting, and does so before it begins a checkpoint.
            server.administer("checkpoint");
            inBackground(notifier, "create table orders (); notify orders");
            awaitWaitEvent("SyncRep");
            eventually(() -> server.query("select quorate.blockers()").contains("holds a lock on notifications"));

            released.close();

            await(next);
            assertThat(kept.isHeld()).isTrue();
        } finally {
            server.set("synchronous_standby_names", "");
        }
    }

    @Test
    void commitThatWaitsForADeferredKeyKeepsNoLock() throws SQLException {
        server.query("create table orders (id int unique initially deferred)");
        Connection foreign = transaction();
        execute(foreign, "insert into orders values (1)");
        Connection fenced = transaction();
        PostgresFence.of(holder).protect(fenced, released);
        CompletableFuture<?> commit = inBackground(fenced, "insert into orders values (1); commit");
        eventually(() -> !server.query("select pid from pg_stat_activity where query ~ '^ ?commit'"
                        + " and wait_event = 'transactionid'")
                .isEmpty());

        released.close();

        await(next);
        foreign.rollback();
        assertThatThrownBy(commit::join).matches(PostgresFence::isRefusal);
    }

    @Test
    void preparedTransactionKeepsOnlyItsLockOfADeadHolder() throws Exception {
        TcpProxy proxy = proxy();
        Quorate dead = client("dead", through(proxy));
        dead.lock("other").acquire();
        Connection fenced = transaction();
        PostgresFence.of(dead).protect(fenced, dead.lock("fenced").acquire());
        execute(fenced, "prepare transaction 'p'");
        CompletableFuture<LockLease> blocked = rival.lock("fenced").acquireAsync();

        silence(proxy);

        rival.lock("other").acquire(LIMIT);
        awaitAlert("the session of dead", "has locked /locks/fenced", "the prepared transaction 'p'");
        assertThat(blocked).isNotDone();
        server.query("commit prepared 'p'");
        await(blocked);
    }

    /** A release that waited for the row would hold the head, and end in a rollback. */
    @Test
    void blockedReleaseNeverWaitsInTheServer() throws SQLException {
        Connection fenced = transaction();
        PostgresFence.of(holder).protect(fenced, released);
        execute(fenced, "set constraints all immediate");

        released.close();

        awaitAlert("the session of holder has to wait: a transaction has locked /locks/a");
    }

    @Test
    void waitingClientOfAnotherRoleIsNotBlamed() throws Exception {
        server.administer("create role other login; grant usage on schema quorate to other;"
                + " grant execute on all routines in schema quorate to other");
        Quorate other = client("other", PostgresServer.dataSource(server.port(), PostgresServer.DATABASE, "other"));
        execute(transaction(), "select from quorate.head for update");
        other.lock("b").acquireAsync();

        // Its renewals may be named on a slow machine, so only an answer during one of its waits counts.
        eventually(() -> server.queryAsAdministrator("""
                select quorate.blockers() from pg_stat_activity
                where usename = 'other' and wait_event_type = 'Lock' and now() - xact_start < '200 ms'""").matches("process \\d+ holds a lock on the table head"));
    }

    @Test
    void lockOnTheSessionsIsNamed() throws SQLException {
        execute(transaction(), "lock quorate.sessions in access share mode");
        inBackground(own(server.dataSource().getConnection()), "vacuum full quorate.sessions");

        awaitAlert("no session can be renewed", "waits behind process", "to lock the table sessions");
    }

    @Test
    void writerInAnotherDatabaseIsNamedForTheDeadRows() throws SQLException {
        Connection writer = otherDatabase();
        writer.setAutoCommit(false);
        execute(writer, "select pg_current_xact_id()");

        server.query("do 'begin for i in 1 .. 21000 loop perform pg_current_xact_id(); commit; end loop; end'");

        awaitAlert("in the database other holds a snapshot");
    }

    private Connection otherDatabase() throws SQLException {
        server.administer("create database other owner app");
        return own(PostgresServer.dataSource(server.port(), "other", PostgresServer.USER)
                .getConnection());
    }

    private CompletableFuture<?> inBackground(Connection connection, String sql) {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try {
                execute(connection, sql);
                end.complete(true);
            } catch (SQLException e) {
                end.completeExceptionally(e);
            }
        });
        own(() -> {
            connection.abort(Runnable::run);
            thread.join();
        });
        thread.start();
        return end;
    }

    private void assertLeaseOutlastsATimeout() {
        awaitRenewals(await(holder.context().session()), 7);
        assertThat(kept.isHeld()).isTrue();
        assertThat(next).isNotDone();
    }

    private String alert() {
        return await(backend.describe()).members().get(0).alert().orElse("");
    }

    private void awaitAlert(String... parts) {
        eventually(() -> Stream.of(parts).allMatch(alert()::contains));
    }
}
