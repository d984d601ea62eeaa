package io.quorate.postgres;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {

    @Override
    protected Set<String> allowedPackages() {
        // Not io.quorate.internal: this backend shows that the exported packages are enough.
        return Set.of(
                "io.quorate",
                "io.quorate.spi..",
                "io.quorate.lease",
                "io.quorate.recipe",
                "io.quorate.postgres",
                "javax.sql",
                "org.postgresql..",
                "org.slf4j",
                "org.jspecify.annotations");
    }

    @Override
    protected Set<String> threadOwners() {
        return Set.of(
                "io.quorate.postgres.Notifications",
                "io.quorate.postgres.Connections",
                "io.quorate.postgres.BorrowedConnection",
                "io.quorate.postgres.OperatorQueries");
    }

    @Override
    protected Set<String> randomSources() {
        return Set.of("io.quorate.postgres.Notifications");
    }

    @Override
    protected Set<String> propertyReaders() {
        // PGUSER, PGPASSWORD and the TLS variables, as for the programs of PostgreSQL.
        return Set.of("io.quorate.postgres.PostgresBackendProvider");
    }
}
