package io.quorate.spring.internal.client;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the starter. Spring Boot's processor turns the sentences below into the metadata that editors show.
 *
 * @param enabled Whether to create the beans. If false, no other property is needed.
 * @param uri URI of the backend, such as "zookeeper://host1:2181,host2:2181/shop". With "embedded:", locks exclude only
 *     the threads of this instance.
 * @param member Member of an embedded quorum, which this instance runs instead of using quorate.uri.
 * @param postgres Backend on the data source of the application, which is used if quorate.uri is not set.
 * @param start Whether the start of the application waits for the backend.
 * @param autoStartup Whether to start jobs, elections and shard owners. Switch it off for a test or a one-off command.
 * @param namespace Key below which all keys of this application live, such as "/shop". By default there is none.
 * @param sessionTimeout Time without a sign of life after which the backend frees what this instance holds. By default
 *     15 seconds, and 30 on ZooKeeper.
 * @param operationTimeout Time that a blocking operation without a limit of its own waits for the backend.
 * @param ownerName Name of this instance, as people see it in the queue of a lock. By default the name of the
 *     application, the host and the process id.
 * @param leaderOnlyGrace Time that a running leader-only method may take to finish at shutdown before its thread is
 *     interrupted. By default 25 seconds, five sixths of the time that Spring Boot gives a scheduled method.
 * @param requiredForHealth Whether an outage of the backend makes the application's health DOWN. An instance with a
 *     member is then also not ready without a quorum.
 * @param warnOfStaleEntities Whether to warn at startup if a locked method can get an entity without a version from
 *     before its lock, with open-in-view or from Hibernate's second-level cache.
 */
@ConfigurationProperties("quorate")
public record QuorateProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable String uri,
        @DefaultValue Member member,
        @DefaultValue Postgres postgres,
        @DefaultValue("wait") Start start,
        @DefaultValue("true") boolean autoStartup,
        @Nullable String namespace,
        @Nullable Duration sessionTimeout,
        @DefaultValue("10s") Duration operationTimeout,
        @Nullable String ownerName,
        @Nullable Duration leaderOnlyGrace,
        @DefaultValue("false") boolean requiredForHealth,
        @DefaultValue("true") boolean warnOfStaleEntities) {

    /**
     * The member of an embedded quorum. {@link MemberSettings} has its other properties.
     *
     * @param config Properties file of the member. The other properties of the member take precedence.
     * @param startTimeout Time that the start of the application waits for a quorum of members.
     */
    record Member(@Nullable Path config, @DefaultValue("5m") Duration startTimeout) {}

    /**
     * The backend on the data source of the application.
     *
     * @param schema Schema that has the tables of Quorate and nothing else.
     * @param createSchema Whether to create and upgrade the schema.
     * @param losslessFailover Whether a failover of the database never loses a commit. If so, writes continue at once
     *     after it.
     */
    public record Postgres(
            @DefaultValue("quorate") String schema,
            @DefaultValue("true") boolean createSchema,
            @DefaultValue("false") boolean losslessFailover) {

        boolean isSet() {
            return !equals(new Postgres("quorate", true, false));
        }
    }

    /** Whether the start of the application waits for the backend. */
    public enum Start {
        /** The application starts once the backend has accepted a session, and fails if it cannot be reached. */
        WAIT,
        /** The application starts even if the backend cannot be reached. */
        LAZILY
    }
}
