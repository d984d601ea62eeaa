package io.quorate.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.support.postgres.PostgresServer;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** One PostgreSQL server with durable commits, whose clients use one of the libraries for locks. */
final class PostgresService implements Service {

    private final PostgresSubject library;
    private final PostgresServer server = startServer();

    PostgresService(PostgresSubject library) {
        this.library = library;
        server.query(PostgresSubject.TABLES);
    }

    /** Starts a server with PostgreSQL's defaults, where the server for tests differs from them. */
    static PostgresServer startServer() {
        return PostgresServer.start(
                "fsync = on",
                "shared_buffers = 128MB",
                "wal_writer_delay = 200ms",
                "max_wal_size = 1GB",
                "min_wal_size = 80MB",
                "max_connections = 300");
    }

    @Override
    public Client client(int number) throws InterruptedException {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(server.dataSource());
        PostgresSubject.Locks locks = library.open(pool, new ArrayDeque<>());
        return new Client() {
            @Override
            public Load.Operation lock(String name, BooleanSupplier whileHeld) {
                return () -> {
                    Runnable release = locks.acquire(name);
                    try {
                        return whileHeld.getAsBoolean();
                    } finally {
                        release.run();
                    }
                };
            }

            @Override
            public void commit() {
                commitAsync().join();
            }

            @Override
            public CompletableFuture<?> commitAsync() {
                throw new UnsupportedOperationException("no row needs it");
            }

            @Override
            public void close() {
                pool.close();
            }
        };
    }

    @Override
    public void close() {
        server.close();
    }
}
