package io.quorate.support.postgres;

import static java.util.Objects.requireNonNull;

import io.quorate.support.FreePorts;
import io.quorate.support.RealTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A PostgreSQL server on loopback, in a temporary directory.
 *
 * <p>It uses the newest installed PostgreSQL, or the one in the directory that {@code QUORATE_TEST_POSTGRES} names.
 * Without one, it unpacks a bundled build. The role {@value #USER} owns the database {@value #DATABASE}, is no
 * superuser, and needs no password. Roles whose name is {@code guarded} need their password.
 */
public final class PostgresServer implements AutoCloseable {

    /** The ordinary role. */
    public static final String USER = "app";

    /** Its database. */
    public static final String DATABASE = "shop";

    /** The files of a new server. Copying them is faster than creating them. */
    private static final Path TEMPLATE = createTemplate();

    private final Path directory;
    private final int port;
    private volatile @Nullable Process process;

    private PostgresServer(Path directory) {
        this.directory = directory;
        try {
            this.port = FreePorts.find(1).get(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path createTemplate() {
        PostgresServer server = new PostgresServer(Programs.newDirectory());
        Programs.run(Programs.unprivileged(
                Programs.postgres("initdb"),
                "--pgdata",
                server.data().toString(),
                "--username=postgres",
                "--encoding=UTF8",
                "--locale=C",
                "--auth=trust",
                "--no-sync",
                "--wal-segsize=1"));
        server.write(
                "pg_hba.conf",
                "host all guarded 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\nhost"
                        + " replication all 127.0.0.1/32 trust\n");
        // A crash of the server alone loses nothing without fsync. It does lose the commits that did not wait.
        server.configure(
                "listen_addresses = '127.0.0.1'",
                "unix_socket_directories = ''",
                "max_connections = 150",
                "shared_buffers = 32MB",
                "fsync = off",
                "wal_writer_delay = 10s",
                "wal_keep_size = 64MB",
                "max_prepared_transactions = 5",
                "wal_retrieve_retry_interval = 100ms");
        server.restart();
        server.administer("postgres", "create role " + USER + " login");
        server.administer("postgres", "create database " + DATABASE + " owner " + USER);
        String template0 = server.queryAsAdministrator("select oid from pg_database where datname = 'template0'");
        server.stop();
        // No server writes to this database, so the copies share its files.
        String link = server.data().resolve("base").resolve(template0).toString();
        String shared = server.directory.resolve("template0").toString();
        Programs.run(Programs.unprivileged("mv", link, shared));
        Programs.run(Programs.unprivileged("ln", "-s", shared, link));
        return server.directory;
    }

    /** Starts a server with empty databases, and with further lines for its {@code postgresql.conf}. */
    public static PostgresServer start(String... settings) {
        PostgresServer server = copyOf(TEMPLATE);
        server.configure(settings);
        server.restart();
        return server;
    }

    private static PostgresServer copyOf(Path original) {
        PostgresServer copy = new PostgresServer(Programs.newDirectory());
        Programs.run(Programs.unprivileged(
                "cp", "-Rp", original.resolve("data").toString(), copy.data().toString()));
        return copy;
    }

    /** Returns a server with a copy of this one's files, which is not running yet. This one is restarted if it runs. */
    public PostgresServer copy() {
        boolean runs = process != null;
        stop();
        PostgresServer copy = copyOf(directory);
        if (runs) {
            restart();
        }
        return copy;
    }

    /** Starts an asynchronous standby of this server, which is restarted for that. */
    public PostgresServer startStandby() {
        PostgresServer standby = copy();
        standby.write("standby.signal", "");
        standby.configure("primary_conninfo = 'host=127.0.0.1 port=" + port + " user=postgres'");
        standby.restart();
        while (queryAsAdministrator("select count(*) from pg_stat_replication where state = 'streaming'")
                .equals("0")) {
            RealTime.sleep(Duration.ofMillis(20), "polls the server");
        }
        return standby;
    }

    /** Changes a setting of the running server, and returns when new connections see it. */
    public void set(String name, String value) {
        administer("alter system set " + name + " = '" + value + "'");
        administer("select pg_reload_conf()");
        while (!queryAsAdministrator("show " + name).equals(value)) {
            RealTime.sleep(Duration.ofMillis(10), "polls the server");
        }
    }

    /** Waits until this standby has replayed all that a primary has confirmed so far. */
    public void catchUpWith(PostgresServer primary) {
        String position = primary.queryAsAdministrator("select pg_current_wal_flush_lsn()");
        while (!queryAsAdministrator("select pg_last_wal_replay_lsn() >= '" + position + "'")
                .equals("t")) {
            RealTime.sleep(Duration.ofMillis(10), "polls the server");
        }
    }

    /** Cuts this standby off from its primary, so that it misses all later commits. */
    public void stopReplicating() {
        set("primary_conninfo", "");
        while (!queryAsAdministrator("select count(*) from pg_stat_wal_receiver")
                .equals("0")) {
            RealTime.sleep(Duration.ofMillis(10), "polls the server");
        }
    }

    /** Makes this standby a primary. */
    public void promote() {
        administer("select pg_promote()");
    }

    /** Starts the server again after a stop or a crash, on the same port. Does nothing if it runs. */
    public void restart() {
        if (process == null) {
            Path log = directory.resolve("log");
            Process started = Programs.start(
                    Programs.unprivileged(
                            Programs.postgres("postgres"), "-D", data().toString(), "-p", Integer.toString(port)),
                    log);
            process = started;
            Programs.awaitConnection(started, dataSource(port, "postgres", "postgres"), log);
        }
    }

    /** Shuts the server down in order. */
    public void stop() {
        end("INT");
    }

    /** Stops the server at once. It loses what it has not written yet. */
    public void crash() {
        end("QUIT");
    }

    /** Returns the present log writer. The server has a new one after each restart or crash. */
    public LogWriter logWriter() {
        return new LogWriter(this, requireNonNull(process, "the server runs").toHandle());
    }

    private void end(String signal) {
        Process running = process;
        process = null;
        if (running != null) {
            Programs.end(running.toHandle(), signal);
        }
    }

    /** Returns the port on 127.0.0.1. */
    public int port() {
        return port;
    }

    /** Returns the URI of a Quorate backend on this server. */
    public String uri() {
        return "postgresql://" + USER + "@127.0.0.1:" + port + "/" + DATABASE;
    }

    /** Returns the JDBC URL, with the ordinary role. */
    public String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/" + DATABASE + "?user=" + USER;
    }

    /** Returns a data source without a pool, for the ordinary role. */
    public PGSimpleDataSource dataSource() {
        return dataSource(port, DATABASE, USER);
    }

    /** Returns a data source without a pool, for any port on loopback. */
    public static PGSimpleDataSource dataSource(int port, String database, String user) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setServerNames(new String[] {"127.0.0.1"});
        source.setPortNumbers(new int[] {port});
        source.setDatabaseName(database);
        source.setUser(user);
        source.setSslMode("disable");
        return source;
    }

    /** Runs statements as the ordinary role. Returns the first value of the result, or an empty text. */
    public String query(String sql) {
        return run(dataSource(), sql);
    }

    /** Runs statements as the superuser. */
    public void administer(String sql) {
        administer(DATABASE, sql);
    }

    /** Runs statements as the superuser in another database. */
    public void administer(String database, String sql) {
        run(dataSource(port, database, "postgres"), sql);
    }

    /** Runs statements as the superuser. Returns the first value of the result, or an empty text. */
    public String queryAsAdministrator(String sql) {
        return run(dataSource(port, DATABASE, "postgres"), sql);
    }

    private static String run(DataSource source, String sql) {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return "";
            }
            ResultSet result = statement.getResultSet();
            return result.next() ? String.valueOf(result.getString(1)) : "";
        } catch (SQLException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    /** Returns the processor time of the server and of its processes that still run. */
    public Duration processorTime() {
        ProcessHandle server = requireNonNull(process, "the server runs").toHandle();
        return Stream.concat(Stream.of(server), server.children())
                .map(each -> each.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    private Path data() {
        return directory.resolve("data");
    }

    private void configure(String... settings) {
        write("postgresql.conf", String.join("\n", settings) + "\n", StandardOpenOption.APPEND);
    }

    private void write(String file, String text, StandardOpenOption... options) {
        try {
            Files.setOwner(Files.writeString(data().resolve(file), text, options), Files.getOwner(data()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the server, and deletes its files. */
    @Override
    public void close() {
        crash();
        Programs.delete(directory);
    }
}
