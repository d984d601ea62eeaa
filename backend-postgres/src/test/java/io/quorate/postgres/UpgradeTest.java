package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.AccessDeniedException;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import java.sql.Connection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A later release upgrades the schema while clients of this one run. */
@Gate
final class UpgradeTest extends ServerTest {

    /** The locks of pg_dump, of an operator's query, and of a fenced transaction. */
    private static final String LONG_TRANSACTION = """
            lock quorate.head, quorate.sessions, quorate.entries, quorate.watches, quorate.changes in access share mode;
            select from quorate.keys, quorate.current_head, quorate.current_sessions;
            lock quorate.fences in row exclusive mode""";

    private Quorate present(String role) throws InterruptedException {
        return client(role, PostgresServer.dataSource(server.port(), PostgresServer.DATABASE, role));
    }

    private Quorate next(String role, boolean migratesTables) throws Exception {
        return client(
                "next", new NextRelease(migratesTables).backend(server.uri().replace("app@", role + "@")), TIMEOUT);
    }

    private boolean isUpgraded() {
        return server.queryAsAdministrator("select " + NextRelease.VERSION + " = any (quorate.versions())")
                .equals("t");
    }

    private void createWorker() {
        server.query(Schema.script());
        server.administer("""
                create role worker login; grant usage on schema quorate to worker;
                grant execute on all routines in schema quorate to worker;
                revoke execute on function quorate.delete_key from worker""");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoVersionsHandOverALockAcrossAnUpgrade(boolean migratesTables) throws Exception {
        createWorker();
        Quorate old = present("worker");
        LockLease kept = old.lock("kept").acquire();
        try (Contest contest = new Contest()) {
            contest.add(old);
            contest.add(present("worker"));

            contest.add(next("app", migratesTables));
            contest.add(present("app"));
            server.query(Schema.script());
        }

        assertThat(kept.isHeld()).isTrue();
        assertThat(isUpgraded()).isTrue();
        assertThat(server.query("""
                select has_function_privilege('worker', 'quorate.delete_key'::regproc, 'execute')
                    or has_function_privilege('public', 'quorate.mended'::regproc, 'execute')""")).isEqualTo("f");
    }

    @Test
    void routinesAreReplacedBesideALongTransaction() throws Exception {
        present("app");
        execute(transaction(), LONG_TRANSACTION);

        next("app", false);

        assertThat(isUpgraded()).isTrue();
    }

    @Test
    void migrationOfTablesGivesWayToALongTransaction() throws Exception {
        LockLease kept = present("app").lock("kept").acquire();
        Connection dump = transaction();
        execute(dump, LONG_TRANSACTION);

        assertThatThrownBy(() -> next("app", true)).hasMessageContainingAll("in use (process ", "try again");
        assertThat(isUpgraded()).isFalse();
        dump.commit();

        assertThat(next("app", true).lock("kept").tryAcquire()).isEmpty();
        assertThat(kept.isHeld()).isTrue();
    }

    @Test
    void clientThatMayNotUpgradeSaysWhatToDo() throws Exception {
        createWorker();
        NextRelease release = new NextRelease(false);

        assertThatThrownBy(() -> next("worker", false))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContainingAll("schema.sql", "member of the role app");
        assertThatThrownBy(() -> client("a", release.backend(server.uri() + "?createSchema=false"), TIMEOUT))
                .hasMessageContaining("run your migrations");
        assertThat(isUpgraded()).isFalse();

        server.query(release.script());
        assertThat(next("worker", false).lock("a").tryAcquire()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "grant create on database shop to team",
                "create schema quorate authorization team",
                "create schema quorate; grant all on schema quorate to team"
            })
    void temporaryLoginsLeaveTheSchemaToTheirGroup(String right) throws Exception {
        server.administer("create role readers; create role team; " + right
                + "; create role v1 login in role readers, team; create role v2 login in role team"
                + "; create role v3 login in role team");
        present("v1").close();
        next("v2", true).close();

        // Fails if one of them owns anything.
        server.administer("drop role v1, v2");

        assertThat(next("v3", true).lock("a").tryAcquire()).isPresent();
    }

    @Test
    void schemaOfATemporaryLoginWorksOnceItIsReassigned() throws Exception {
        server.administer("""
                create role team; create role v1 login in role team; create role v2 login in role team;
                grant create on database shop to v1""");
        present("v1").close();
        assertThatThrownBy(() -> next("v2", true)).hasMessageContaining("REASSIGN OWNED BY v1");

        server.administer("reassign owned by v1 to team; drop owned by v1; drop role v1");

        assertThat(next("v2", true).lock("a").tryAcquire()).isPresent();
    }
}
