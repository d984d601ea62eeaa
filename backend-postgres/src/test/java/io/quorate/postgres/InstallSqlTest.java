package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The script creates the schema "fresh", or upgrades the shared one. */
@Gate
final class InstallSqlTest extends SqlTest {

    private static final String REFUSED = error(SqlFailures.SCHEMA_NOT_READY);
    private static final String VERSION = "select max(v) from unnest(quorate.versions()) v";
    private static final String UPGRADED = Integer.toString(NextRelease.VERSION);

    private static String install() {
        return Schema.script().replaceAll("\\bquorate\\b", "fresh");
    }

    private static String upgrade(boolean migratesTables) {
        return new NextRelease(migratesTables).script();
    }

    @Test
    void onlyGrantedRolesMayCallRoutines() {
        assertResult(
                "select proname from pg_proc where pronamespace = 'quorate'::regnamespace"
                        + " and has_function_privilege('public', oid, 'execute')",
                "");
    }

    @Test
    void routinesIgnoreThePathAndPlannerSettingsOfTheCaller() {
        run(before("update on quorate.head", """
                perform set_config('test.seen', string_agg(current_setting(name), ' '), true)
                from unnest('{search_path, enable_seqscan, enable_bitmapscan, jit, plan_cache_mode}'::text[]) name"""));

        assertTrial(
                "set search_path = public; set jit = on; select quorate.begin_epoch(); show test.seen",
                "pg_catalog, pg_own_routine, pg_temp off off off force_generic_plan");
    }

    @Test
    void keysAreOrderedByBytesInEachLocale() {
        assertResult("""
                select distinct attcollation::regcollation from pg_attribute join pg_class c on c.oid = attrelid
                where relnamespace = 'quorate'::regnamespace and attname in ('key', 'parent')""", "\"C\"");
    }

    @Test
    void vacuumComesEarlyAndNeverLocksATable() {
        assertResult("""
                select relname from pg_class where relnamespace = 'quorate'::regnamespace and relkind = 'r'
                    and reloptions::text !~ 'scale_factor.*threshold.*vacuum_truncate=false'""", "");
    }

    @Test
    void fenceWritesNoLog() {
        assertResult("select relpersistence from pg_class where oid = 'quorate.fences'::regclass", "u");
    }

    @Test
    void secondInstallerWaitsForTheFirst() {
        hold(Schema.script());

        assertTrial(Schema.script(), WAITS);
    }

    @Test
    void upgradeKeepsRightsOwnerAndTheCallersSettings() {
        hold("select from quorate.keys, quorate.current_head, quorate.current_sessions, quorate.oldest_snapshot");
        run("begin;" + AS_ADMINISTRATOR + """
                create role tenant; grant execute on function quorate.protect to tenant;
                revoke execute on function quorate.delete_key from worker; alter schema quorate owner to tenant;
                grant all on schema quorate to app; create publication everything for all tables;
                create function public.versions() returns int security definer return 1;
                create function public.format(text, regprocedure) returns text language sql as 'select (1 / 0)::text';
                set search_path = public;""" + upgrade(false) + Schema.script());

        assertResult(VERSION, UPGRADED);
        assertResult(
                "select current_user, current_setting('search_path'), current_setting('lock_timeout')",
                "postgres public 2ms");
        assertResult(
                "select proacl from pg_proc where proname in ('delete_key', 'mended') order by proname",
                "{app=X/app}, {app=X/app,worker=X/app}");
        assertResult("select proacl, proconfig from pg_proc where oid = 'public.versions'::regproc", "null null");
        // The planner does not inline a function that has settings.
        assertResult("select proconfig from pg_proc where proname = 'entries_in'", "null");
    }

    @Test
    void upgradeReplacesTheViewsThatHaveChanged() {
        String views = "from pg_class where relnamespace = 'quorate'::regnamespace and relkind = 'v'";
        String outdate = run("select string_agg(format('comment on view %s is ''old'';', oid::regclass), '') " + views);

        assertTrial(
                outdate + upgrade(false) + "select relname " + views + " and obj_description(oid, 'pg_class') = 'old'",
                "");
    }

    @Test
    void migrationNeedsTheSubscribersOnlyIfItIsPublished() {
        String publish = AS_ADMINISTRATOR + "create table public.orders (); create publication p for ";
        String confirm = "set quorate_subscribers.version = ";

        assertTrial(publish + "all tables;" + install(), REFUSED);
        assertTrial(
                publish + "table quorate.entries;" + confirm + (NextRelease.VERSION - 1) + ";" + upgrade(true),
                REFUSED);
        assertTrial(
                publish + "all tables;" + confirm + UPGRADED + ";" + upgrade(true)
                        + "select count(added) from quorate.current_sessions",
                "0");

        assumeTrue(!run("show server_version").startsWith("14"), "PostgreSQL 14 cannot publish a schema");
        String unrelated = publish + "table public.orders, tables in schema public;";
        assertThatThrownBy(() -> run(
                        "begin;" + unrelated + "create publication q for tables in schema quorate;" + upgrade(true)))
                .hasMessageContaining("the publication q includes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock_not_available", "deadlock_detected"})
    void migrationLocksTheHeadAndIsRepeatedAfterAConflict(String error) {
        String failOnce = """
                assert current_setting('lock_timeout') = '50ms';
                assert 'quorate.head'::regclass in (select relation from pg_locks where mode = 'AccessExclusiveLock');
                if v_attempt = 1 then raise %s; end if;""".formatted(error);

        assertTrial(
                upgrade(true).replace("alter table quorate.sessions add", failOnce + "alter table quorate.sessions add")
                        + VERSION,
                UPGRADED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgres | postgres | create function public.versions() returns int return 1
            postgres | team     | create schema fresh authorization team; \
                                  create function fresh.f() returns int return 1
            app      | app      | grant team to app
            v1       | v1       | alter role v1 noinherit; grant team to v1; grant create on database shop to v1
            v1       | team     | grant team, readers, root, pg_monitor to v1; grant parent to team; \
                                  create schema fresh; grant all on schema fresh to parent, pg_monitor
            """)
    void schemaBelongsToTheGroupThatMayCreateIt(String login, String owner, String setup) {
        String roles = "create role v1; create role team; create role parent; create role readers;"
                + " create role root superuser; grant create on database shop to team;";

        assertTrial(
                AS_ADMINISTRATOR + roles + setup + "; set local session authorization " + login + ";" + install()
                        + "select distinct relowner::regrole from pg_class where relnamespace = 'fresh'::regnamespace",
                owner);
    }
}
