package io.quorate.postgres;

import static java.util.Objects.requireNonNull;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.BackendUnavailableException.Reason;
import io.quorate.spi.kit.BackendText;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Checks that a PostgreSQL server can serve this release, and creates or upgrades Quorate's schema. Each session runs
 * {@link #prepare()} on its I/O thread before it opens.
 */
final class Schema {

    static final String SCRIPT = "/db/quorate/schema.sql";

    private static final Logger log = BackendText.logger(Schema.class);

    private static final int VERSION = versionOf(script());
    private static final String FILE = "the file db/quorate/schema.sql from the jar of quorate-backend-postgres";
    private static final int OLDEST_SERVER = 14;

    private static final String INSPECT = """
            select pg_catalog.current_setting('server_version_num')::int, pg_catalog.current_setting('server_encoding'),
                pg_catalog.pg_is_in_recovery(), pg_catalog.current_database(),
                (select pg_catalog.min(proowner::pg_catalog.regrole::pg_catalog.text) from pg_catalog.pg_proc
                    where pronamespace operator(pg_catalog.=) n.oid
                        and proname operator(pg_catalog.=) any ('{advance_epoch, versions}')),
                exists (select from pg_catalog.pg_trigger
                    join pg_catalog.pg_class c on c.oid operator(pg_catalog.=) tgrelid
                    where relnamespace operator(pg_catalog.=) n.oid and tgname operator(pg_catalog.=) 'fence'),
                exists (select from pg_catalog.pg_subscription_rel
                    join pg_catalog.pg_class c on c.oid operator(pg_catalog.=) srrelid
                    where relnamespace operator(pg_catalog.=) n.oid),
                pg_catalog.has_column_privilege('pg_catalog.pg_subscription', 'subenabled', 'select')
            from (select pg_catalog.to_regnamespace(pg_catalog.quote_ident(?))::pg_catalog.oid) n (oid)""";

    /** A statement of its own, because Azure may deny the right to read {@code pg_subscription}. */
    private static final String IS_SUBSCRIPTION_ENABLED = """
            select exists (select from pg_catalog.pg_subscription_rel
                join pg_catalog.pg_class c on c.oid operator(pg_catalog.=) srrelid
                join pg_catalog.pg_subscription s on s.oid operator(pg_catalog.=) srsubid
                where relnamespace operator(pg_catalog.=) pg_catalog.to_regnamespace(pg_catalog.quote_ident(?))
                    and subenabled)""";

    private static final String CHECK_SERVER = "select quorate.check_server()";

    /**
     * The same check behind the script. With {@code prepareThreshold=-1}, the driver parses all statements of a string
     * before it runs the first one, so a plain query would name a schema that does not exist yet.
     */
    private static final String CHECK_AFTER_SCRIPT = "do $$ begin perform quorate.check_server(); end $$;";

    /**
     * The row of {@link #INSPECT}. The owner is that of Quorate's functions, and null without them. A restore from a
     * dump creates triggers after the rows, so the trigger {@code fence} shows that the schema is complete.
     */
    private record Server(
            int version,
            String encoding,
            boolean isStandby,
            String database,
            @Nullable String owner,
            boolean isComplete,
            boolean isSubscriber,
            boolean showsSubscriptions) {}

    private final Database database;
    private final BorrowedConnection connection;
    private final String name;

    Schema(Database database, BorrowedConnection connection) {
        this.database = database;
        this.connection = connection;
        this.name = database.options().schema();
    }

    /** Returns once the schema can be used. Changes nothing if it throws. */
    void prepare() throws SQLException {
        Server server = inspect();
        if (server.version() < OLDEST_SERVER) {
            throw unusable(
                    "the server is PostgreSQL " + server.version() + "; Quorate needs " + OLDEST_SERVER + " or newer");
        }
        if (!Set.of("UTF8", "SQL_ASCII").contains(server.encoding())) {
            throw unusable(
                    "the database has the encoding " + server.encoding() + ", which cannot store all keys; use UTF8");
        }
        if (server.isStandby()) {
            throw new SQLException("the server is a standby", SqlFailures.STANDBY);
        }
        if (server.isSubscriber()
                && (!server.showsSubscriptions()
                        || connection.queryRow(row -> row.getBoolean(1), IS_SUBSCRIPTION_ENABLED, name))) {
            throw unusable("a logical subscription writes to the schema " + name + "; connect to the publisher, or "
                    + (server.showsSubscriptions() ? "disable" : "drop")
                    + " the subscription if this server has taken over");
        }
        if (!checkExists(server)) {
            install(
                    "the tables of Quorate could not be created",
                    "let an administrator run CREATE SCHEMA " + name + " AUTHORIZATION <role>, or run " + FILE);
        } else if (!server.isComplete()) {
            throw unusable("the schema " + name + " is incomplete; wait for the end of its restore, or repeat that");
        }
        requireVersion(server);
        connection.execute(database.sql(CHECK_SERVER));
    }

    private void requireVersion(Server server) throws SQLException {
        List<Integer> versions = versions(server);
        int installed = Collections.max(versions);
        if (installed < VERSION) {
            String problem = "the schema " + name + " has version " + installed + ", and this release needs " + VERSION;
            String advice = "run your migrations, or " + FILE + ", as a member of the role " + server.owner();
            if (!database.options().createSchema()) {
                throw unusable(problem + "; " + advice + ", or allow createSchema");
            }
            install(problem, advice);
            versions = versions(server);
        }
        if (!versions.contains(VERSION)) {
            throw unusable("the schema " + name + " comes from a newer release of Quorate: it serves the versions "
                    + versions + ", and this release needs " + VERSION + "; upgrade the application");
        }
    }

    /** Returns the versions whose clients the installed schema can serve. The highest one is its own. */
    private List<Integer> versions(Server server) throws SQLException {
        try {
            return connection.queryRow(
                    row -> List.of((Integer[]) row.getArray(1).getArray()), database.sql("select quorate.versions()"));
        } catch (SQLException e) {
            if (isDenied(e) && server.owner() != null) {
                throw new AccessDeniedException(
                        database.explain(e).getMessage() + "; if the owner is a temporary login, run instead:"
                                + " REASSIGN OWNED BY " + server.owner() + " TO <group of all logins>",
                        null);
            }
            throw e;
        }
    }

    /** Returns whether the schema exists. Throws if it is missing and this backend must not create it. */
    boolean checkExists() throws SQLException {
        return checkExists(inspect());
    }

    private boolean checkExists(Server server) {
        if (server.owner() == null && !database.options().createSchema()) {
            throw unusable("the database " + server.database() + " has no tables of Quorate in the schema " + name
                    + ", and none were created; check both names, or run " + FILE + ", or set createSchema=true");
        }
        return server.owner() != null;
    }

    private Server inspect() throws SQLException {
        return connection.queryRow(
                row -> new Server(
                        row.getInt(1) / 10_000,
                        row.getString(2),
                        row.getBoolean(3),
                        row.getString(4),
                        row.getString(5),
                        row.getBoolean(6),
                        row.getBoolean(7),
                        row.getBoolean(8)),
                INSPECT,
                name);
    }

    /** Runs the script. The arguments explain a missing right. */
    private void install(String problem, String advice) throws SQLException {
        try {
            // At a higher level, an instance that has waited for another one would not see the tables of that one.
            connection.execute(
                    "begin isolation level read committed; set local idle_in_transaction_session_timeout = '10s'; "
                            + database.sql(script() + CHECK_AFTER_SCRIPT) + "commit");
            log.info("Version {} of Quorate's tables and routines was installed in the schema {}", VERSION, name);
        } catch (SQLException e) {
            rollBack();
            if (isDenied(e)) {
                throw new AccessDeniedException(problem + ": " + SqlFailures.describe(e) + "; " + advice, null);
            }
            throw e;
        }
    }

    private static boolean isDenied(SQLException failure) {
        return SqlFailures.stateOf(failure).equals("42501") && !SqlFailures.deniesBuiltIn(failure);
    }

    private void rollBack() {
        try {
            connection.execute("rollback");
        } catch (SQLException e) {
            connection.abort();
        }
    }

    static int versionOf(String script) {
        return Integer.parseInt(Pattern.compile("v_version constant int := (\\d+)")
                .matcher(script)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    static String script() {
        try (InputStream script = requireNonNull(Schema.class.getResourceAsStream(SCRIPT), SCRIPT)) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static BackendUnavailableException unusable(String message) {
        return SqlFailures.unavailable(Reason.UNREACHABLE, message);
    }
}
