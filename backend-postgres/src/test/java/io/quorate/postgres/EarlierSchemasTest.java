package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.support.Gate;
import io.quorate.support.postgres.ClientPrograms;
import io.quorate.support.postgres.PostgresServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This release meets the schemas that earlier ones have installed. */
@Gate
final class EarlierSchemasTest extends ServerTest {

    private static final String WORKER = """
            grant usage on schema quorate to worker; grant execute on all routines in schema quorate to worker""";

    /** Lists all objects with their rights. Comment lines may change without a new version, so it omits them. */
    private static final String DEFINITIONS = """
            with relations as (select * from pg_class where relnamespace = 'quorate'::regnamespace)
            select string_agg(regexp_replace(definition, '\\n\\s*(--[^\\n]*\\n\\s*)*', E'\\n', 'g'), E'\\n'
                order by definition) from (
                select concat_ws(' ', relname, relkind, relpersistence, reloptions, relowner::regrole, relacl,
                    pg_get_viewdef(oid), pg_get_indexdef(oid), obj_description(oid, 'pg_class')) from relations
                union all
                select concat_ws(' ', relname, attnum, attname, format_type(atttypid, atttypmod), attnotnull,
                    attcollation::regcollation, pg_get_expr(adbin, adrelid))
                from relations r join pg_attribute on attrelid = r.oid
                left join pg_attrdef on (adrelid, adnum) = (attrelid, attnum)
                union all
                select concat_ws(' ', relname, pg_get_constraintdef(c.oid))
                from relations r join pg_constraint c on conrelid = r.oid
                union all
                select concat_ws(' ', pg_get_triggerdef(t.oid), tgenabled)
                from relations r join pg_trigger t on tgrelid = r.oid
                union all
                select concat_ws(' ', pg_get_functiondef(oid), proowner::regrole, proacl)
                from pg_proc where pronamespace = 'quorate'::regnamespace) objects (definition)""";

    private static final String ROWS = """
            select (array(select h from quorate.head h), array(select e from quorate.entries e order by key),
                array(select (id, owner, timeout_ms, stamp, ended) from quorate.current_sessions))""";

    private List<String> definitions() {
        return server.query(DEFINITIONS).lines().toList();
    }

    /** Installs a script, and stores a session and a counter. */
    private void install(String script) {
        server.query(script);
        server.query("""
                select quorate.insert_session('earlier', 60000, 'channel', false);
                insert into quorate.entries (key, parent, created, modified, created_at, value)
                values ('/atomic-longs', '/', 1, 1, now(), ''),
                    ('/atomic-longs/orders', '/atomic-longs', 2, 2, now(), '42')""");
    }

    @ParameterizedTest
    @MethodSource("io.quorate.postgres.FrozenScripts#earlier")
    void upgradedSchemaEqualsANewOneAndKeepsItsData(Path file) throws Exception {
        server.administer("create role worker login");
        server.query(Schema.script() + WORKER);
        List<String> expected = definitions();
        server.query("drop schema quorate cascade");
        install(FrozenScripts.read(file) + WORKER);
        String rows = server.query(ROWS);

        server.query(Schema.script());

        assertThat(definitions()).containsExactlyElementsOf(expected);
        assertThat(server.query(ROWS)).isEqualTo(rows);
        assertWorks(client("worker", PostgresServer.dataSource(server.port(), PostgresServer.DATABASE, "worker")));
    }

    @ParameterizedTest
    @MethodSource("io.quorate.postgres.FrozenScripts#earlier")
    void clientUpgradesOnlyIfItMayCreateTheSchema(Path file) throws Exception {
        install(FrozenScripts.read(file));

        assertThatThrownBy(() -> own(Quorate.open(server.uri() + "?createSchema=false")))
                .hasMessageContaining("run your migrations");

        assertWorks(client("present"));
        assertWorks(own(Quorate.open(server.uri() + "?createSchema=false")));
    }

    private static void assertWorks(Quorate client) throws InterruptedException {
        client.lock("orders").acquire().close();
        assertThat(client.atomicLong("orders").get()).isEqualTo(42);
    }

    @Test
    void releasedTablesNeedNeitherALockNorTheSubscribers() throws Exception {
        install(FrozenScripts.version1("5a4cd0937"));
        server.administer("create publication everything for all tables");
        execute(transaction(), "select from quorate.keys, quorate.current_head, quorate.current_sessions");

        assertWorks(client("present"));
    }

    @Test
    void roleThatCouldReadAllTablesStillCan() throws Exception {
        install(FrozenScripts.version1("5a4cd0937"));
        server.administer("create role backup; grant select on all tables in schema quorate to backup");

        server.query(Schema.script());

        assertThat(server.query("""
                        select bool_and(has_table_privilege('backup', oid, 'select')) from pg_class
                        where relnamespace = 'quorate'::regnamespace and relkind = 'r'""")).isEqualTo("t");
    }

    @Test
    void dumpFromBeforeTheUpgradeCanReplaceTheSchema() throws Exception {
        assumeTrue(ClientPrograms.areInstalled());
        install(FrozenScripts.version1("5a4cd0937"));
        String dump = ClientPrograms.dump(server, "--clean", "--schema=quorate", "--schema-only");
        server.query(Schema.script());

        // As pg_restore --schema does, this leaves the schema itself alone.
        server.administer(dump.replaceAll("(?m)^(\\\\|DROP SCHEMA|CREATE SCHEMA).*$", ""));

        assertThat(client("present").atomicLong("orders").get()).isZero();
        assertThat(server.query("select quarantined from quorate.head")).isEqualTo("t");
    }

    @Test
    void missingColumnIsAddedOnlyAfterTheSubscribers() throws Exception {
        install(FrozenScripts.version1("956096ece"));
        server.administer("create publication everything for all tables");

        assertThatThrownBy(() -> client("present")).hasMessageContaining("the publication everything");
    }

    @ParameterizedTest
    @MethodSource("io.quorate.postgres.FrozenScripts#tooOld")
    void tooOldSchemaIsRefusedAndStaysAsItIs(Path file) throws Exception {
        server.query(FrozenScripts.read(file));
        List<String> before = definitions();

        assertThatThrownBy(() -> client("present"))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContainingAll("cannot be upgraded", "take a backup", "ALTER SCHEMA");
        assertThat(definitions()).isEqualTo(before);

        server.query("alter schema quorate rename to former");
        assertThat(client("present").lock("orders").tryAcquire()).isPresent();
    }
}
