package io.quorate.spring.internal.client;

import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The database behind the application's data source, if it is not PostgreSQL. Quorate cannot use it. The startup then
 * fails, unless the database is in memory, as the H2 of a test is: Quorate then runs in memory, too.
 *
 * @param isInMemory whether it lives in this process, so that no other instance shares its data
 */
record OtherDatabase(String product, boolean isInMemory) {

    /** Does not match a server that keeps its data in memory, such as {@code jdbc:h2:tcp://host/mem:shop}. */
    private static final Pattern IN_MEMORY = Pattern.compile("jdbc:(h2:mem|hsqldb:mem|derby:memory|sqlite::memory):.*");

    /** The message of Spring's routing data source, which may be hidden behind proxies. */
    private static final String NO_DEFAULT_TARGET = "Cannot determine target DataSource for lookup key [null]";

    /**
     * Asks the database. Returns empty if it is PostgreSQL or does not answer.
     *
     * @throws StartException if the data source routes to no database
     */
    static Optional<OtherDatabase> of(DataSource dataSource) {
        try (Connection connection = dataSource.getConnection()) {
            DatabaseMetaData database = connection.getMetaData();
            String product = database.getDatabaseProductName();
            boolean isInMemory =
                    IN_MEMORY.matcher(String.valueOf(database.getURL())).matches();
            return product.equals("PostgreSQL")
                    ? Optional.empty()
                    : Optional.of(new OtherDatabase(product, isInMemory));
        } catch (SQLException | RuntimeException e) {
            if (NO_DEFAULT_TARGET.equals(e.getMessage())) {
                throw new StartException(
                        "Quorate connects outside of requests, where the routing data source has no target.",
                        "Give it a default target, or add a PostgreSQL data source with @QuorateDataSource.",
                        e);
            }
            // The backend tries again, and reports the failure without its passwords.
            return Optional.empty();
        }
    }

    /**
     * Returns a backend that is as private as the database. The application allows that by adding the embedded engine.
     *
     * @throws StartException if other instances may share the database, or the engine is missing
     */
    Backend substitute(@Nullable ClassLoader loader) {
        String problem = "Quorate needs PostgreSQL, but its data source leads to " + product;
        if (!isInMemory) {
            throw new StartException(
                    problem + ".",
                    "Keep " + product + " for your data, and give Quorate another backend: a PostgreSQL data source"
                            + " with @QuorateDataSource, ZooKeeper in quorate.uri, or a quorum of your instances in"
                            + " quorate.member.addresses. For a test or a single instance, add"
                            + " io.quorate:quorate-backend-embedded and set quorate.uri=embedded:",
                    null);
        }
        if (!BackendChoice.hasEngine(loader)) {
            throw new StartException(
                    problem + " in memory.",
                    "For tests and local starts, add the dependency io.quorate:quorate-backend-embedded with the scope"
                            + " that " + product + " has. Quorate then runs in memory whenever the database does."
                            + " In production, set spring.datasource.url to your PostgreSQL.",
                    null);
        }
        return Backends.create(BackendChoice.PRIVATE);
    }
}
