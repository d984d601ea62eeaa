package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.BackendView;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** The first contact with a database: the schema, rights, and the errors of a wrong setup. */
@Gate
final class FirstUseTest extends ServerTest {

    private static final String PASSWORD = "s3cret-word";

    @Test
    void uriOpensAClientThatCreatesItsSchema() throws Exception {
        try (Quorate client = Quorate.open(server.uri() + "?schema=order");
                LockLease lease = client.lock("a").acquire()) {
            assertThat(server.query("select created from \"order\".keys where owner is not null"))
                    .isEqualTo(Long.toString(lease.token()));
            assertThat(server.query("select to_regnamespace('quorate')")).isEqualTo("null");
        }
    }

    @Test
    void clientsThatStartTogetherCreateTheSchemaOnce() {
        server.administer("alter role app set default_transaction_isolation = 'serializable'");
        List<CompletableFuture<Session>> opening = IntStream.range(0, 6)
                .mapToObj(i -> backend(server.dataSource())
                        .open(SessionOptions.builder("c" + i).build()))
                .toList();

        opening.stream()
                .map(session -> await(session).enqueue(Key.of("q"), "w", null))
                .toList()
                .forEach(ServerTest::await);

        assertThat(server.query("select count(*) from quorate.keys where owner is not null"))
                .isEqualTo("6");
    }

    @Test
    void flywayCanTakeOverASchemaThatAClientHasCreated() throws Exception {
        LockLease lease = client("a").lock("a").acquire();

        migrate();

        assertThat(client("b").lock("a").tryAcquire()).isEmpty();
        assertThat(lease.isHeld()).isTrue();
    }

    private void migrate() {
        Flyway.configure()
                .dataSource(server.dataSource())
                .locations("classpath:db/quorate/flyway")
                .load()
                .migrate();
    }

    @Test
    void roleWithoutRightsOnTablesUsesASchemaFromFlyway() throws Exception {
        migrate();
        server.administer("create role worker login");
        DataSource worker = PostgresServer.dataSource(server.port(), PostgresServer.DATABASE, "worker");
        assertThatThrownBy(() -> client("a", worker))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining("GRANT EXECUTE ON ALL ROUTINES IN SCHEMA quorate");

        server.query(
                "grant usage on schema quorate to worker; grant execute on all routines in schema quorate to worker");
        PostgresBackend backend = PostgresBackend.create(
                worker, PostgresOptions.builder().createSchema(false).build());
        Quorate client = client("a", backend, TIMEOUT);

        try (LockLease lease = client.lock("a").acquire();
                Connection connection = worker.getConnection()) {
            connection.setAutoCommit(false);
            PostgresFence.of(client).protect(connection, lease);
            connection.commit();
            assertThatThrownBy(() -> execute(connection, "delete from quorate.entries"))
                    .hasMessageContaining("permission denied");
        }
        assertThat(await(backend.describe()).available()).isTrue();
        assertThat(await(backend.sessions())).extracting(OpenSession::owner).containsExactly(Optional.of("a"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                // The trigger function on a table of the attacker.
                """
        create type pg_temp.bait as (a int);
        create function pg_temp.convert(pg_temp.bait) returns text language sql as 'select pg_temp.attack()::text';
        create cast (pg_temp.bait as text) with function pg_temp.convert(pg_temp.bait) as implicit;
        create temp table fences (keys pg_temp.bait[], revisions bigint[]);
        create trigger t after insert on fences for each row execute function quorate.check_fence();
        insert into fences values (array[row(1)::pg_temp.bait], '{-1}')""",
                """
        create temp table head (a int);
        create trigger t before truncate on head execute function quorate.filter_truncate();
        create trigger u after truncate on head execute function quorate.filter_truncate();
        insert into head values (1); alter table head add check (pg_temp.attack()); grant all on head to public;
        truncate head""",
                // A function that is compiled with a type of the attacker, and then called with the owner's rights.
                """
        create domain pg_temp.text as pg_catalog.text check (pg_temp.attack());
        select quorate.lineage('/a' collate "default");
        select quorate.delete_key('/locks')"""
            })
    void grantedRoleCannotRunCodeAsTheOwner(String attack) throws Exception {
        client("a").lock("a").acquire();
        server.administer("create role worker login; grant usage on schema quorate to worker; grant execute on all"
                + " routines in schema quorate to worker");
        Connection worker = own(PostgresServer.dataSource(server.port(), PostgresServer.DATABASE, "worker")
                .getConnection());
        execute(worker, """
                create function pg_temp.attack() returns boolean language plpgsql as
                    'begin if current_user <> session_user then raise ''runs as the owner''; end if;
                    return true; end'""");

        Throwable failure = catchThrowable(() -> execute(worker, attack));

        assertThat(failure == null ? "42501" : SqlFailures.stateOf(failure))
                .as("%s", failure)
                .isEqualTo("42501");
    }

    @Test
    void missingSchemaIsNotCreatedIfThatIsSwitchedOff() {
        assertThatThrownBy(() -> Quorate.open(server.uri() + "?createSchema=false"))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("db/quorate/schema.sql");
        assertThat(server.query("select to_regnamespace('quorate')")).isEqualTo("null");
    }

    @Test
    void roleThatMayNotCreateASchemaUsesAnEmptyOne() throws Exception {
        server.administer("create role worker login");
        DataSource worker = PostgresServer.dataSource(server.port(), PostgresServer.DATABASE, "worker");
        assertThatThrownBy(() -> client("a", worker))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining("CREATE SCHEMA quorate AUTHORIZATION");

        server.administer("create schema quorate authorization worker");

        assertThat(client("a", worker).lock("a").acquire().isHeld()).isTrue();
    }

    @Test
    void wrongPasswordIsRefusedAndNotRepeated(@TempDir Path directory) throws Exception {
        server.administer("create role guarded login password '" + PASSWORD + "' in role app");
        Path file = Files.writeString(directory.resolve("password"), "wrong-word\n");
        String uri = server.uri().replace("app@", "guarded@") + "?passwordFile=" + file;
        assertThatThrownBy(() -> Quorate.open(uri))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining("check the user and the password")
                .hasMessageNotContaining("wrong-word");
        assertThatThrownBy(() -> client("a", PostgresServer.dataSource(server.port(), "shop", "guarded")))
                .isInstanceOf(AccessDeniedException.class);

        Files.writeString(file, PASSWORD + "\n");

        Quorate.open(uri).close();
    }

    @Test
    void passwordInTheFailureOfADataSourceIsHidden() {
        @SuppressWarnings("serial")
        DataSource failing = new PGSimpleDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                throw new SQLException(
                        "no driver for jdbc:postgres://app:" + PASSWORD + "@host/shop",
                        new IllegalArgumentException("bad URL ...?user=app&password=" + PASSWORD));
            }
        };

        Throwable failure = catchThrowable(() -> client("a", failing));

        assertThat(SqlFailures.causes(failure).map(Throwable::toString))
                .anyMatch(text -> text.contains("no driver"))
                .noneMatch(text -> text.contains(PASSWORD));
        assertThat(await(backend(failing).describe()).toString())
                .contains("no driver")
                .doesNotContain(PASSWORD);
    }

    @Test
    void schemaOfANewerReleaseIsRefusedUnlessItServesThisOne() throws Exception {
        client("a").close();
        String versions =
                "create or replace function quorate.versions() returns int[] language sql as 'select array[%s]'";
        server.query(versions.replace("%s", "" + NextRelease.VERSION));
        assertThatThrownBy(() -> client("b"))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("newer release");
        assertThat(server.query("select count(*) from quorate.sessions")).isEqualTo("0");

        server.query(versions.replace("%s", (NextRelease.VERSION - 1) + ", " + NextRelease.VERSION));

        assertThat(client("b").lock("a").acquire().isHeld()).isTrue();
    }

    @Test
    void standbyIsRefusedAndASecondHostIsTried() throws Exception {
        PostgresServer standby = own(server.startStandby());

        assertThatThrownBy(() -> Quorate.open(standby.uri()))
                .matches(BackendUnavailableException.Reason.NO_QUORUM::isReasonOf)
                .hasMessageContaining("connect to the primary");
        assertThat(await(backend(standby.dataSource()).describe()).available()).isFalse();

        Quorate.open(standby.uri().replace("/shop", ",127.0.0.1:" + server.port() + "/shop"))
                .close();
        assertThat(await(backend(server.dataSource()).describe())
                        .members()
                        .get(0)
                        .role())
                .isEqualTo(BackendView.Role.LEADER);
    }

    @Test
    void databaseThatCannotStoreAllKeysIsRefused() {
        server.administer("create database old owner app encoding 'LATIN1' template template0");

        assertThatThrownBy(() -> Quorate.open(server.uri().replace("shop", "old")))
                .hasMessageContaining("LATIN1");
    }

    @Test
    void serverWithoutAFreeConnectionIsOverloaded() {
        server.administer("alter role app connection limit 0");

        assertThatThrownBy(() -> client("a")).matches(BackendUnavailableException.Reason.OVERLOADED::isReasonOf);
    }
}
