package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.AccessDeniedException;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.support.Gate;
import io.quorate.support.postgres.ClientPrograms;
import io.quorate.support.postgres.PgBouncer;
import io.quorate.support.postgres.PostgresServer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.PreferQueryMode;

/** The server has settings, rights or limits that differ from those of a new installation. */
@Gate
final class HostedServerTest extends ServerTest {

    private static final String QUOTE_ALL = "alter database shop set quote_all_identifiers = on";

    /** Each of these changes how the server prints or parses something. */
    private static final String UNUSUAL_SETTINGS = """
            quote_all_identifiers = on
            standard_conforming_strings = off
            backslash_quote = off
            array_nulls = off
            transform_null_equals = on
            bytea_output = escape
            datestyle = 'SQL, DMY'
            intervalstyle = sql_standard
            timezone = 'Asia/Kolkata'
            timezone_abbreviations = 'Australia'
            extra_float_digits = -15
            search_path = ''
            check_function_bodies = off
            client_min_messages = error
            synchronous_commit = local
            default_transaction_isolation = serializable
            plpgsql.variable_conflict = use_variable""";

    /** Makes a built-in function fail. */
    private void breakFunction(String name, String signature, String state) {
        server.administer("""
                alter function %1$s(%2$s) rename to original;
                create function pg_catalog.%1$s(%2$s) returns text language plpgsql as $$
                begin raise 'imitated failure' using errcode = '%3$s'; end $$""".formatted(name, signature, state));
    }

    private void assertWorks(Quorate holder, Quorate waiter) throws Exception {
        LockLease lease = holder.lock("NULL").acquire();
        assertThat(waiter.lock("NULL").tryAcquire()).isEmpty();
        lease.close();
        assertThat(server.query("select count(*) from quorate.entries where owner is not null"))
                .isEqualTo("0");
        lease = holder.lock("NULL").acquire();
        CompletableFuture<LockLease> next = waiter.lock("NULL").acquireAsync();
        lease.close();
        await(next).close();
        holder.atomicLong("orders").addAndGet(-92);
        assertThat(waiter.atomicLong("orders").get()).isEqualTo(-92);
        holder.close();
        waiter.close();
        assertThat(server.query("select count(*) from quorate.sessions")).isEqualTo("0");
    }

    @Test
    void serverNeedsNoMd5() throws Exception {
        breakFunction("md5", "text", "XX000");

        assertWorks(client("a"), client("b"));
        assertThat(Schema.script()).doesNotContainIgnoringCase("md5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"extended", "simple"})
    void unusualSettingsChangeNothing(String queryMode) throws Exception {
        UNUSUAL_SETTINGS.lines().forEach(setting -> server.administer("alter role app set " + setting));
        PGSimpleDataSource source = server.dataSource();
        source.setPreferQueryMode(PreferQueryMode.of(queryMode));

        assertWorks(client("a", source), client("b", source));
    }

    /** The rows pass through text, and "IST" stands for India in the output and for Israel in the input. */
    @Test
    void truncateKeepsTheTimesInAnyDateStyle() throws Exception {
        client("a").lock("a").acquire();
        String times = "select created_at from quorate.entries where owner is not null";
        String before = server.query(times);

        server.query("""
                do $$ begin
                    set local datestyle = 'SQL, DMY'; set local timezone = 'Asia/Kolkata'; truncate quorate.entries;
                end $$""");

        assertThat(server.query(times)).isEqualTo(before);
    }

    @Test
    void upgradeFreesTheLocksThatQuotingHasKept() throws Exception {
        server.administer(QUOTE_ALL);
        server.query(FrozenScripts.version1("5a4cd0937"));
        server.query("""
                do $$ declare v_id bigint := (quorate.insert_session('earlier', 500, 'channel', false)).id;
                begin
                    insert into quorate.entries (key, parent, created, modified, created_at, owner)
                    values ('/kept', '/', 1, 1, now(), v_id);
                    perform quorate.mark_ended(v_id, false);
                end $$""");
        String kept = "select count(*) from quorate.entries where key = '/kept'";
        assertThat(server.query(kept)).isEqualTo("1");

        Quorate first = client("a");

        eventually(() -> server.query(kept).equals("0"));
        assertWorks(first, client("b"));
    }

    /** The upgrade from version 4 replaces triggers on the tables that the clients write. */
    @Test
    void upgradeOfTheTriggersKeepsRunningLocks() throws Exception {
        LockLease kept = client("holder").lock("kept").acquire();
        Quorate other = client("other");
        server.query("create or replace function quorate.versions() returns int[] language sql as 'select array[4]'");
        server.administer("create publication everything for all tables");
        execute(transaction(), "select from quorate.keys, quorate.current_head, quorate.current_sessions");

        server.query(Schema.script());

        assertThat(other.lock("kept").tryAcquire()).isEmpty();
        assertThat(kept.isHeld()).isTrue();
        kept.close();
        assertThat(other.lock("kept").tryAcquire()).isPresent();
    }

    @Test
    void dumpCanBeRestoredWhileAllIdentifiersAreQuoted() throws Exception {
        assumeTrue(ClientPrograms.areInstalled());
        server.query(Schema.script());
        String dump = ClientPrograms.dump(server, "--clean", "--schema=quorate", "--schema-only");
        server.administer(QUOTE_ALL);

        server.administer(dump.replaceAll("(?m)^\\\\.*$", ""));

        assertWorks(client("a"), client("b"));
    }

    /** The states are those of a full queue, and of a timeout at the lock that all notifications share. */
    @ParameterizedTest
    @ValueSource(strings = {"54000", SqlFailures.LOCK_TIMEOUT})
    void sessionEndsAlthoughNotificationsFail(String state) throws Exception {
        PostgresBackend backend = backend(server.dataSource());
        Quorate holder = client("holder");
        Quorate next = client("next");
        holder.lock("a").acquire();
        breakFunction("pg_notify", "text, text", state);

        await(backend.endSession(await(holder.context().session()).id()));

        assertThat(next.lock("a").tryAcquire()).isPresent();
    }

    @Test
    void clientsWorkWhileTheQueueOfNotificationsIsFull() throws Exception {
        breakFunction("pg_notify", "text, text", "54000");

        assertWorks(client("a"), client("b"));
    }

    @Test
    void sessionThatHasNotEndedIsReported() throws Exception {
        PostgresBackend backend = backend(server.dataSource());
        Quorate holder = client("holder");
        server.query("""
                create or replace function quorate.mark_ended(p_session bigint, p_lossless boolean, out removed boolean,
                    out channel text, out watchers bigint[]) language plpgsql as $$
                begin raise lock_not_available; end $$""");

        assertThatThrownBy(() -> await(
                        backend.endSession(await(holder.context().session()).id())))
                .hasMessageContaining("overloaded");
    }

    @Test
    void roleWithoutConnectGetsAdviceThatWorks() throws Exception {
        server.administer("revoke connect on database shop from public, app");

        assertThatThrownBy(() -> client("a"))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining("GRANT CONNECT ON DATABASE <database> TO <role>")
                .hasMessageNotContaining("USAGE");

        server.administer("grant connect on database shop to app");
        assertThat(client("a").lock("a").tryAcquire()).isPresent();
    }

    @Test
    void roleWithoutConnectGetsTheAdviceThroughPgBouncer() {
        assumeTrue(PgBouncer.isInstalled());
        PgBouncer pooler = own(new PgBouncer(server));
        server.administer("create database other");
        server.administer("revoke connect on database other from public");

        assertThatThrownBy(() -> client("a", PostgresServer.dataSource(pooler.port(), "other", PostgresServer.USER)))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining("GRANT CONNECT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"scram-sha-256", "md5", "plain"})
    void loginThatPgBouncerRefusesIsDenied(String authType) {
        assumeTrue(PgBouncer.isInstalled());
        PGSimpleDataSource source =
                own(new PgBouncer(server.port(), authType, "right")).dataSource();
        source.setPassword("wrong");
        assertThatThrownBy(() -> client("a", source)).isInstanceOf(AccessDeniedException.class);

        source.setUser("unknown");
        assertThatThrownBy(() -> client("a", source)).isInstanceOf(AccessDeniedException.class);
    }
}
