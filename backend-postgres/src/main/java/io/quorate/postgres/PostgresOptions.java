package io.quorate.postgres;

import static java.util.Objects.requireNonNull;

import io.quorate.spi.kit.Bounds;
import java.time.Duration;
import java.util.regex.Pattern;

/** The options of a {@link PostgresBackend}. Immutable; made by a {@linkplain #builder() builder}. */
public final class PostgresOptions {

    private static final Pattern SCHEMA_NAME = Pattern.compile("(?!pg_|public$)[a-z_][a-z0-9_]{0,62}");

    private final String schema;
    private final boolean createSchema;
    private final Duration connectionTimeout;
    private final Duration pollInterval;
    private final boolean losslessFailover;

    private PostgresOptions(Builder from) {
        this.schema = from.schema;
        this.createSchema = from.createSchema;
        this.connectionTimeout = from.connectionTimeout;
        this.pollInterval = from.pollInterval;
        this.losslessFailover = from.losslessFailover;
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    String schema() {
        return schema;
    }

    boolean createSchema() {
        return createSchema;
    }

    Duration connectionTimeout() {
        return connectionTimeout;
    }

    Duration pollInterval() {
        return pollInterval;
    }

    boolean losslessFailover() {
        return losslessFailover;
    }

    /**
     * Collects options. A setter throws {@link IllegalArgumentException} for a value outside its range. Not
     * thread-safe.
     */
    public static final class Builder {

        private String schema = "quorate";
        private boolean createSchema = true;
        private Duration connectionTimeout = Duration.ofSeconds(5);
        private Duration pollInterval = Duration.ofMillis(50);
        private boolean losslessFailover;

        private Builder() {}

        /**
         * Sets the schema that has Quorate's tables and nothing else. The default is {@code quorate}. Clients
         * coordinate only if they use the same schema.
         *
         * @param name up to 63 lower-case letters, digits and underscores; not {@code public}
         */
        public Builder schema(String name) {
            if (!SCHEMA_NAME.matcher(requireNonNull(name, "name")).matches()) {
                throw new IllegalArgumentException("the schema must be one for Quorate alone, named with up to 63"
                        + " lower-case letters, digits and underscores, and not public or pg_...");
            }
            this.schema = name;
            return this;
        }

        /**
         * Sets whether the backend creates a missing schema and upgrades an older one, which is the default. Switch it
         * off if Flyway, Liquibase or an administrator runs the scripts below {@code db/quorate} in the jar.
         */
        public Builder createSchema(boolean create) {
            this.createSchema = create;
            return this;
        }

        /**
         * Sets how long the backend waits for the server when it opens or closes a session, or describes the server:
         * from 1 second to 1 hour, 5 seconds by default. Opening waits up to seven times as long for the data source,
         * which may try several hosts.
         */
        public Builder connectionTimeout(Duration timeout) {
            this.connectionTimeout = Bounds.requireBetween(
                    "the connection timeout", timeout, Duration.ofSeconds(1), Duration.ofHours(1));
            return this;
        }

        /**
         * Sets how often the backend asks for changes behind a pooler, while it has a watch: from 1 millisecond to 10
         * seconds, 50 milliseconds by default. An idle backend asks less often: after a tenth of the time since its
         * last write or change, up to 1 second.
         */
        public Builder pollInterval(Duration interval) {
            this.pollInterval =
                    Bounds.requireBetween("the poll interval", interval, Duration.ofMillis(1), Duration.ofSeconds(10));
            return this;
        }

        /**
         * States that a failover never loses a commit, as with synchronous replication. Writes then continue at once
         * after a promotion. By default they wait for the longest session timeout, because the former primary may have
         * granted leases that the new one does not know. If the statement is wrong, a lock can have two holders.
         */
        public Builder losslessFailover(boolean lossless) {
            this.losslessFailover = lossless;
            return this;
        }

        /** Returns the options. */
        public PostgresOptions build() {
            return new PostgresOptions(this);
        }
    }
}
