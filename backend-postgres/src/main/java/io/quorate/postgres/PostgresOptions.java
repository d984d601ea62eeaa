package io.quorate.postgres;

import static java.util.Objects.requireNonNull;

import io.quorate.spi.kit.Bounds;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * The immutable options of a {@link PostgresBackend}.
 *
 * <pre>{@code
 * PostgresOptions options = PostgresOptions.builder().schema("coordination").build();
 * Backend backend = PostgresBackend.create(dataSource, options);
 * }</pre>
 */
public final class PostgresOptions {

    private static final Pattern SCHEMA_NAME = Pattern.compile("(?!pg_|public$)[a-z_][a-z0-9_]{0,62}");

    private final String schema;
    private final boolean createSchema;
    private final Duration connectionTimeout;
    private final Duration pollInterval;
    private final boolean losslessFailover;
    private final boolean flushLocks;

    private PostgresOptions(Builder from) {
        this.schema = from.schema;
        this.createSchema = from.createSchema;
        this.connectionTimeout = from.connectionTimeout;
        this.pollInterval = from.pollInterval;
        this.losslessFailover = from.losslessFailover;
        this.flushLocks = from.flushLocks;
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

    boolean flushLocks() {
        return flushLocks;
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
        private boolean flushLocks = true;

        private Builder() {}

        /**
         * Sets the schema for Quorate's tables. Put nothing else into that schema. The default is {@code quorate}.
         * Clients coordinate only if they use the same schema.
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
         * Sets whether the backend creates a missing schema and upgrades an older one. The default is true. Set it to
         * false if Flyway, Liquibase or an administrator runs the scripts in the jar's folder {@code db/quorate}.
         */
        public Builder createSchema(boolean create) {
            this.createSchema = create;
            return this;
        }

        /**
         * Sets how long the backend waits for the server when opening a session, closing a session, or reading the
         * server's status. The range is 1 second to 1 hour, and the default is 5 seconds. When it opens a session, the
         * backend waits up to seven times as long for a connection, because the data source may try several hosts.
         */
        public Builder connectionTimeout(Duration timeout) {
            this.connectionTimeout = Bounds.requireBetween(
                    "the connection timeout", timeout, Duration.ofSeconds(1), Duration.ofHours(1));
            return this;
        }

        /**
         * Sets how often the backend polls for changes if it connects through a pooler such as PgBouncer. The range is
         * 1 millisecond to 10 seconds, and the default is 50 milliseconds. The backend polls only while a client
         * watches for a change.
         *
         * <p>An idle backend polls less often. The interval grows to a tenth of the idle time, up to 1 second. The idle
         * time starts again whenever the backend writes or sees a change.
         */
        public Builder pollInterval(Duration interval) {
            this.pollInterval =
                    Bounds.requireBetween("the poll interval", interval, Duration.ofMillis(1), Duration.ofSeconds(10));
            return this;
        }

        /**
         * Declares that a failover of your database never loses a commit. Quorate's writes then continue as soon as a
         * standby is promoted. <b>Set it only if the promoted standby is sure to have each commit. Otherwise a lock can
         * have two holders.</b>
         *
         * <p>Synchronous replication alone does not ensure that. With {@code ANY 1 (a, b)} or {@code FIRST 1 (a, b)} in
         * {@code synchronous_standby_names}, one of the two standbys may lag. Your failover manager must then never
         * promote that one.
         *
         * <p>The default is false. Quorate then assumes that the old primary may have granted locks that the new
         * primary does not know about. To let those locks expire, Quorate delays its writes after a failover by the
         * longest session timeout that any client has used.
         */
        public Builder losslessFailover(boolean lossless) {
            this.losslessFailover = lossless;
            return this;
        }

        /**
         * Sets whether taking a lock waits until the server has flushed its log. The default is true. Set it to false
         * if a flush is slow, as with a network disk or a synchronous standby, and your locks are short and frequent.
         * The option also covers permits and leaderships. All other writes are flushed either way.
         *
         * <p>False has a price. <b>A crash of the server pauses the writes of all clients for a session timeout, and a
         * busy instance loses its session</b>, with all its locks and leaderships. The pause lets the locks expire that
         * the crash may have lost. A clean restart costs nothing extra.
         *
         * <p>False cannot be combined with {@link #losslessFailover}. Amazon Aurora refuses a session with it, because
         * Quorate cannot detect a crash there.
         */
        public Builder flushLocks(boolean flush) {
            this.flushLocks = flush;
            return this;
        }

        /**
         * Returns the options.
         *
         * @throws IllegalArgumentException if {@code flushLocks} is false and {@code losslessFailover} is true
         */
        public PostgresOptions build() {
            if (!flushLocks && losslessFailover) {
                throw new IllegalArgumentException("flushLocks=false cannot be combined with losslessFailover=true,"
                        + " because a failover can lose a lock that was not flushed; remove one of the two");
            }
            return new PostgresOptions(this);
        }
    }
}
