package io.quorate.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.Quorate;
import io.quorate.postgres.PostgresBackend;
import io.quorate.postgres.PostgresOptions;
import io.quorate.spi.Backend;
import io.quorate.support.postgres.PostgresServer;
import java.io.IOException;

/** One PostgreSQL server with durable commits, whose clients use one of the libraries for locks. */
final class PostgresService implements Service {

    /** Opens a client, which closes its pool. */
    interface Library {
        Client open(HikariDataSource pool) throws InterruptedException;
    }

    /** How long the clients wait for the server. */
    enum Setting {
        /** The server runs on this machine, and flushes to its disk. */
        LOCAL,
        /** Each round trip takes a millisecond more. */
        FAR,
        /** Each flush of the log takes 2 ms more, as with a network disk or a synchronous standby. */
        SLOW_FLUSH
    }

    private final Library library;
    private final PostgresServer server;
    private final int port;

    /** Starts the server. */
    PostgresService(Library library, Setting setting) throws IOException {
        this.library = library;
        this.server = setting == Setting.SLOW_FLUSH
                ? startServer("commit_siblings = 0", "commit_delay = 2000")
                : startServer();
        this.port = setting == Setting.FAR ? Delay.before(server.port()) : server.port();
        server.query(PostgresPeer.SHEDLOCK_TABLE);
    }

    static Client quorate(HikariDataSource pool) throws InterruptedException {
        return quorate(pool, PostgresOptions.builder().build());
    }

    static Client unflushedQuorate(HikariDataSource pool) throws InterruptedException {
        return quorate(pool, PostgresOptions.builder().flushLocks(false).build());
    }

    private static Client quorate(HikariDataSource pool, PostgresOptions options) throws InterruptedException {
        Backend backend = PostgresBackend.create(pool, options);
        return new QuorateClient(Quorate.open(backend), () -> {
            backend.close();
            pool.close();
        });
    }

    /** Starts a server with PostgreSQL's defaults, where the server for tests differs from them. */
    static PostgresServer startServer(String... furtherSettings) {
        return PostgresServer.start(
                "fsync = on",
                "shared_buffers = 128MB",
                "wal_writer_delay = 200ms",
                "max_wal_size = 1GB",
                "min_wal_size = 80MB",
                "max_connections = 500",
                String.join("\n", furtherSettings));
    }

    @Override
    public Client client(int number) throws InterruptedException {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(PostgresServer.dataSource(port, PostgresServer.DATABASE, PostgresServer.USER));
        pool.setMinimumIdle(0);
        return library.open(pool);
    }

    @Override
    public void close() {
        server.close();
    }
}
