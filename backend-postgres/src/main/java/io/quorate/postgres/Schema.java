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
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/** Checks that a server can serve this release, and creates Quorate's tables if they are missing. */
final class Schema {

    static final String SCRIPT = "/db/quorate/schema.sql";

    private static final Logger log = BackendText.logger(Schema.class);

    private static final int VERSION = 1;
    private static final int OLDEST_SERVER = 14;

    private static final String INSPECT = """
            select current_setting('server_version_num')::int / 10000, current_setting('server_encoding'),
                pg_is_in_recovery(), exists (select from pg_proc p join pg_namespace n on n.oid = p.pronamespace
                    where n.nspname = ? and p.proname = 'versions')""";

    private record Server(int version, String encoding, boolean isStandby, boolean hasSchema) {}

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
        if (!server.hasSchema()) {
            create();
        }
        List<Integer> versions = connection.queryRow(
                row -> List.of((Integer[]) row.getArray(1).getArray()), database.sql("select quorate.versions()"));
        if (!versions.contains(VERSION)) {
            throw unusable("the schema " + name + " comes from a newer release of Quorate: it serves the versions "
                    + versions + ", and this release needs " + VERSION + "; upgrade the application");
        }
    }

    boolean exists() throws SQLException {
        return inspect().hasSchema();
    }

    private Server inspect() throws SQLException {
        return connection.queryRow(
                row -> new Server(row.getInt(1), row.getString(2), row.getBoolean(3), row.getBoolean(4)),
                INSPECT,
                name);
    }

    private void create() throws SQLException {
        String advice = "run the file db/quorate/schema.sql from the jar of quorate-backend-postgres";
        if (!database.options().createSchema()) {
            throw unusable("the schema " + name + " has no tables of Quorate; " + advice + ", or allow createSchema");
        }
        try {
            // At a higher level, an instance that has waited for another one would not see the tables of that one.
            connection.execute(
                    "begin isolation level read committed; set local idle_in_transaction_session_timeout = '10s'; "
                            + database.sql(script()) + "commit");
            log.info("The tables of Quorate were created in the schema {}", name);
        } catch (SQLException e) {
            rollBack();
            if (SqlFailures.stateOf(e).equals("42501")) {
                throw new AccessDeniedException(
                        "the tables of Quorate could not be created: " + SqlFailures.describe(e)
                                + "; let an administrator run CREATE SCHEMA " + name + " AUTHORIZATION <role>, or "
                                + advice,
                        null);
            }
            throw e;
        }
    }

    private void rollBack() {
        try {
            connection.execute("rollback");
        } catch (SQLException e) {
            connection.abort();
        }
    }

    static String script() {
        return Pattern.compile("(?m)^\\\\ir (.*)")
                .matcher(read(SCRIPT))
                .replaceAll(line -> Matcher.quoteReplacement(read("/db/quorate/" + line.group(1))));
    }

    private static String read(String file) {
        try (InputStream script = requireNonNull(Schema.class.getResourceAsStream(file), file)) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static BackendUnavailableException unusable(String message) {
        return SqlFailures.unavailable(Reason.UNREACHABLE, message);
    }
}
