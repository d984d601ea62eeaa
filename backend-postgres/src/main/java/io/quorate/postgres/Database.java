package io.quorate.postgres;

import io.quorate.QuorateException;
import io.quorate.spi.Ticker;
import java.sql.SQLException;
import javax.sql.DataSource;

/** The database of a backend: how to reach it, and where Quorate's tables are. */
record Database(DataSource dataSource, PostgresOptions options, Ticker ticker) {

    /**
     * Replaces the default name of the schema in an SQL text. The text must name {@code pg_catalog} for each built-in
     * function, operator and type, because another role may have put an overload into the connection's search path.
     */
    String sql(String text) {
        return text.replaceAll("\\bquorate\\b", '"' + options.schema() + '"');
    }

    /** Returns the exception that explains a failure to the user. */
    QuorateException explain(SQLException failure) {
        return SqlFailures.explain(failure, options.schema());
    }
}
