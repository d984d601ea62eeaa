package io.quorate.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbc.JdbcLockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * A client of another library for locks in PostgreSQL. It has a pool of its own, as an instance of an application has.
 */
record PostgresPeer(HikariDataSource pool, Locks locks) implements Client {

    /** ShedLock's table, as its documentation gives it. */
    static final String SHEDLOCK_TABLE = """
            create table shedlock (name varchar(64) primary key, lock_until timestamp not null,
                locked_at timestamp not null, locked_by varchar(255) not null)""";

    /** The locks of one client. */
    interface Locks {
        /** Acquires a lock, and returns the action that releases it on the same thread; empty if it is busy. */
        Optional<AutoCloseable> acquire(String name, boolean waits) throws SQLException;
    }

    /** Uses the database's time, as ShedLock's documentation recommends. This provider sends separate commits. */
    static Client shedLockJdbcTemplate(HikariDataSource pool) {
        LockProvider provider = new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(new JdbcTemplate(pool))
                .usingDbTime()
                .build());
        return shedLock(pool, provider);
    }

    /** Uses the client's time, because this version of the provider has no other. It sends no separate commits. */
    static Client shedLockJdbc(HikariDataSource pool) {
        return shedLock(pool, new JdbcLockProvider(pool));
    }

    /**
     * ShedLock never waits. Its clock counts whole milliseconds; with a more precise start time, a released lock could
     * stay busy until the next millisecond.
     */
    private static Client shedLock(HikariDataSource pool, LockProvider provider) {
        return new PostgresPeer(
                pool,
                (name, waits) -> provider.lock(
                                new LockConfiguration(ClockProvider.now(), name, Duration.ofMinutes(1), Duration.ZERO))
                        .map(lock -> lock::unlock));
    }

    /** Uses PostgreSQL's own locks, on a hash of the name. A holder keeps a connection until its release. */
    static Client advisory(HikariDataSource pool) {
        return new PostgresPeer(pool, (name, waits) -> {
            Connection connection = pool.getConnection();
            if (call(connection, waits ? "pg_advisory_lock" : "pg_try_advisory_lock", name)
                    .equals("f")) {
                connection.close();
                return Optional.empty();
            }
            return Optional.of(() -> {
                try (connection) {
                    call(connection, "pg_advisory_unlock", name);
                }
            });
        });
    }

    private static String call(Connection connection, String function, String name) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement("select " + function + "(hashtextextended(?, 0))")) {
            statement.setString(1, name);
            ResultSet result = statement.executeQuery();
            result.next();
            return result.getString(1);
        }
    }

    /** If the library cannot wait for a busy lock, tries again after a millisecond. */
    @Override
    public Load.Operation lock(String name, BooleanSupplier whileHeld) {
        return () -> {
            Optional<AutoCloseable> release = locks.acquire(name, true);
            while (release.isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(1);
                release = locks.acquire(name, true);
            }
            return hold(release.get(), whileHeld);
        };
    }

    @Override
    public Load.Operation tryLock(String name, BooleanSupplier whileHeld) {
        return () -> hold(locks.acquire(name, false).orElseThrow(), whileHeld);
    }

    private static boolean hold(AutoCloseable release, BooleanSupplier whileHeld) throws Exception {
        try {
            return whileHeld.getAsBoolean();
        } finally {
            release.close();
        }
    }

    @Override
    public boolean canTake(String name) throws Exception {
        Optional<AutoCloseable> release = locks.acquire(name, false);
        if (release.isPresent()) {
            release.get().close();
        }
        return release.isPresent();
    }

    @Override
    public void close() {
        pool.close();
    }
}
