package io.quorate.spring.internal.fence;

import io.quorate.lease.Lease;
import io.quorate.postgres.PostgresFence;
import io.quorate.postgres.PostgresFence.Outcome;
import io.quorate.recipe.RecipeContext;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;

/**
 * Uses the fence of the PostgreSQL backend for one data source, wherever that leads to the backend's database with a
 * role that has the rights. The module of that backend is optional. Thread-safe.
 */
final class BackendFence {

    private static final String PLAIN_POOL = "com.zaxxer.hikari.HikariDataSource";

    private final Drivers drivers;
    private final Consumer<DataSource> onFenced;
    private final boolean hasModule = LazyConnections.isPresent("io.quorate.postgres.PostgresFence");

    /** Whether this fence serves each pair of a client and a database. Each commit corrects that. */
    private final Map<List<Object>, Boolean> served = new ConcurrentHashMap<>();

    /**
     * The clients to whose database a plain pool has led. A transaction in another database then fails. Any other data
     * source may choose a database for each connection.
     */
    private final Set<RecipeContext> alwaysSameDatabase = ConcurrentHashMap.newKeySet();

    BackendFence(Drivers drivers, Consumer<DataSource> onFenced) {
        this.drivers = drivers;
        this.onFenced = onFenced;
    }

    /** Returns whether the client is on the PostgreSQL backend. */
    boolean exists(RecipeContext client) {
        return hasModule && PostgresFence.isOnPostgres(client);
    }

    /** Returns whether this fence is expected to serve a connection, which then needs no advisory locks. */
    boolean serves(RecipeContext client, AdvisoryLocks locks) throws SQLException {
        if (!exists(client) || !(locks instanceof PostgresLocks postgres)) {
            return false;
        }
        List<Object> pair = List.of(client, locks.database());
        Boolean known = served.get(pair);
        if (known == null) {
            known = postgres.beforeTransaction(() -> PostgresFence.of(client).serves(postgres.driver()));
            served.put(pair, known);
        }
        return known;
    }

    /** Protects a transaction that is about to commit. Returns false if it needs another fence. */
    boolean protect(
            RecipeContext client, DataSource source, ConnectionHolder holder, List<Lease> leases, boolean hasSentAll)
            throws SQLException {
        Connection connection = holder.getConnection();
        Outcome outcome = PostgresFence.of(client)
                .protectIfPossible(connection, leases, hasSentAll, alwaysSameDatabase.contains(client));
        if (outcome == Outcome.PROTECTED) {
            onFenced.accept(source);
            if (source.getClass().getName().equals(PLAIN_POOL)) {
                alwaysSameDatabase.add(client);
            }
        }
        AdvisoryLocks locks = drivers.locksOf(connection).orElse(null);
        if (locks != null && outcome != Outcome.NO_WRITES) {
            served.put(List.of(client, locks.database()), outcome == Outcome.PROTECTED);
        }
        return outcome == Outcome.PROTECTED || outcome == Outcome.NO_WRITES;
    }
}
