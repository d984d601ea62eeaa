/**
 * The PostgreSQL backend, and transactions that a lease protects.
 *
 * <p>The module is open, so that Flyway and Liquibase can read the scripts below {@code db/quorate}.
 */
@SuppressWarnings("requires-automatic") // The driver has a stable module name, but no descriptor.
open module io.quorate.backend.postgres {
    requires transitive io.quorate.recipes;
    requires transitive java.sql;
    requires org.postgresql.jdbc;
    // The driver needs these two, and cannot declare them without a descriptor.
    requires java.management;
    requires java.naming;
    requires static transitive org.jspecify;

    exports io.quorate.postgres;

    provides io.quorate.spi.BackendProvider with
            io.quorate.postgres.PostgresBackendProvider;
}
