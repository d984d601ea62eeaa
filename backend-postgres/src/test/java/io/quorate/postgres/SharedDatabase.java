package io.quorate.postgres;

import io.quorate.support.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/** A server with the schema and two open connections, which tests use one after the other. */
final class SharedDatabase {

    /** With the path of Quorate's own routines, the triggers let a test delete rows. */
    private static final String DEFAULTS = """
            rollback; reset session authorization; reset all; unlisten *; discard temp; set role app;
            set search_path = pg_catalog, pg_own_routine, pg_temp;
            set lock_timeout = '2ms'""";

    final PostgresServer server = PostgresServer.start("autovacuum = off", "jit = off");
    Connection first = connect();
    Connection second = connect();

    /** The script that the next reset installs in place of the real one. */
    @Nullable
    String mutant;

    private String installed = "";
    private int installations;

    SharedDatabase() {
        run(first, "create role worker login");
    }

    private Connection connect() {
        try {
            PGSimpleDataSource source = PostgresServer.dataSource(server.port(), PostgresServer.DATABASE, "postgres");
            source.setPrepareThreshold(0);
            return source.getConnection();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Resets the connections, and installs the schema unless it is there and unchanged. */
    void reset() throws SQLException {
        run(second, DEFAULTS);
        run(first, DEFAULTS);
        String script = mutant == null ? Schema.script() : mutant;
        if (script.equals(installed)) {
            return;
        }
        if (++installations % 8 == 0) {
            // A connection keeps the plans of dropped routines, and checks all of them at each change of the schema.
            first.close();
            second.close();
            first = connect();
            second = connect();
            run(first, "vacuum pg_proc, pg_class, pg_attribute, pg_type, pg_depend, pg_shdepend, pg_trigger");
            run(second, DEFAULTS);
            run(first, DEFAULTS);
        }
        discardSchema();
        run(first, "set local lock_timeout = 0; drop schema if exists quorate cascade");
        run(
                first,
                script
                        + "grant usage on schema quorate to worker;"
                        + " grant execute on all routines in schema quorate to worker");
        installed = script;
    }

    /** Makes the next reset install the schema again. */
    void discardSchema() {
        installed = "";
    }

    /** Runs statements, and returns the last result. Spaces separate its columns, and commas its rows. */
    static String run(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            // Unlike the server's statement timeout, this also ends a commit.
            statement.setQueryTimeout(20);
            String last = "";
            for (boolean hasRows = statement.execute(sql);
                    hasRows || statement.getUpdateCount() >= 0;
                    hasRows = statement.getMoreResults()) {
                last = hasRows ? format(statement.getResultSet()) : last;
            }
            return last;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String format(ResultSet result) throws SQLException {
        StringJoiner rows = new StringJoiner(", ");
        while (result.next()) {
            StringJoiner row = new StringJoiner(" ");
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                row.add(result.getString(i));
            }
            rows.add(row.toString());
        }
        return rows.toString();
    }
}
