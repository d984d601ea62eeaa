package io.quorate.support.postgres;

import io.quorate.support.FreePorts;
import io.quorate.support.RealTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.postgresql.ds.PGSimpleDataSource;

/** An installed PgBouncer in transaction mode, in front of a server. */
public final class PgBouncer implements AutoCloseable {

    private final Path directory = Programs.newDirectory();
    private final Path log = directory.resolve("log");
    private final int port;
    private final String password;
    private final Process process;

    /** Starts the pooler. It accepts the ordinary role of the server. */
    public PgBouncer(PostgresServer server) {
        this(server.port());
    }

    /** Starts the pooler in front of a port on 127.0.0.1, such as that of a proxy which follows a failover. */
    public PgBouncer(int serverPort) {
        this(serverPort, "trust", "");
    }

    /** Starts a pooler that checks the password of the ordinary role with a given {@code auth_type}. */
    public PgBouncer(int serverPort, String authType, String password) {
        this.password = password;
        Path settings = directory.resolve("pgbouncer.ini");
        try {
            port = FreePorts.find(1).get(0);
            Path users = Files.writeString(
                    directory.resolve("users"), '"' + PostgresServer.USER + "\" \"" + password + "\"\n");
            Files.writeString(
                    settings,
                    String.join(
                            "\n",
                            "[databases]",
                            "* = host=127.0.0.1 port=" + serverPort,
                            "[pgbouncer]",
                            "listen_addr = 127.0.0.1",
                            "listen_port = " + port,
                            "unix_socket_dir =",
                            "auth_type = " + authType,
                            "auth_file = " + users,
                            "pool_mode = transaction",
                            "default_pool_size = 4",
                            "server_round_robin = 1",
                            "server_login_retry = 0",
                            "ignore_startup_parameters = extra_float_digits",
                            ""));
            Files.setOwner(users, Files.getOwner(directory));
            Files.setOwner(settings, Files.getOwner(directory));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process = Programs.start(
                Programs.unprivileged(Programs.find("pgbouncer").orElseThrow().toString(), settings.toString()), log);
        Programs.awaitConnection(process, dataSource(), log);
    }

    /** Returns whether PgBouncer is installed. */
    public static boolean isInstalled() {
        return Programs.find("pgbouncer").isPresent();
    }

    /** Returns the port on 127.0.0.1. */
    public int port() {
        return port;
    }

    /** Returns a data source with the driver's defaults, which leads through the pooler. */
    public PGSimpleDataSource dataSource() {
        PGSimpleDataSource source = PostgresServer.dataSource(port, PostgresServer.DATABASE, PostgresServer.USER);
        if (!password.isEmpty()) {
            source.setPassword(password);
        }
        return source;
    }

    /** Holds back the requests of all further transactions. */
    public void pause() {
        signal("USR1");
    }

    /** Passes on the requests that were held back, and all further ones. */
    public void resume() {
        signal("USR2");
    }

    /** Returns when the pooler has logged the signal. The JDBC driver cannot connect to its console. */
    private void signal(String name) {
        try {
            int logged = Files.readString(log).length();
            Programs.signal(process.toHandle(), name);
            while (!Files.readString(log).substring(logged).contains("got SIG" + name)) {
                RealTime.sleep(Duration.ofMillis(10), "polls the log");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        Programs.end(process.toHandle(), "KILL");
        Programs.delete(directory);
    }
}
