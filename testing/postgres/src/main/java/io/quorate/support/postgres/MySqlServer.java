package io.quorate.support.postgres;

import io.quorate.support.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * A MariaDB or MySQL server on loopback, in a temporary directory.
 *
 * <p>It has the empty databases {@code shop} and {@code archive}. The user {@code app} may do everything in them, has
 * no global privilege, and needs no password. The caller's module supplies the JDBC driver: MariaDB's for MariaDB, and
 * Connector/J for MySQL.
 */
public final class MySqlServer implements AutoCloseable {

    /** Names the directory with the programs of MySQL. */
    private static final String VARIABLE = "QUORATE_TEST_MYSQL";

    /** The files of a new server of each product. Copying them is faster than creating them. */
    private static final Map<Product, Path> TEMPLATES = new EnumMap<>(Product.class);

    private final Product product;
    private final Path directory;
    private final int port;
    private final Process process;

    private MySqlServer(Product product, Path directory, int port, Process process) {
        this.product = product;
        this.directory = directory;
        this.port = port;
        this.process = process;
    }

    /** Starts the installed MariaDB, with further options such as {@code --transaction-isolation=READ-COMMITTED}. */
    public static MySqlServer mariaDb(String... options) {
        return start(Product.MARIADB, options);
    }

    /** Starts the MySQL in the directory that {@code QUORATE_TEST_MYSQL} names, with further options. */
    public static MySqlServer mySql(String... options) {
        if (!hasMySql()) {
            throw new IllegalStateException("set " + VARIABLE + " to the bin directory of MySQL");
        }
        return start(Product.MYSQL, options);
    }

    /** Returns whether {@code QUORATE_TEST_MYSQL} is set. */
    public static boolean hasMySql() {
        return System.getenv(VARIABLE) != null;
    }

    private static MySqlServer start(Product product, String... options) {
        Path directory = Programs.newDirectory();
        Programs.run(Programs.unprivileged("cp", "-Rp", template(product) + "/data", directory + "/data"));
        return launch(product, directory, options);
    }

    private static synchronized Path template(Product product) {
        return TEMPLATES.computeIfAbsent(product, MySqlServer::createTemplate);
    }

    private static Path createTemplate(Product product) {
        Path directory = Programs.newDirectory();
        Programs.run(product.installCommand(directory));
        MySqlServer server = launch(product, directory);
        server.run("mysql", """
                create database shop;
                create database archive;
                create user app@'127.0.0.1';
                grant all on shop.* to app@'127.0.0.1';
                grant all on archive.* to app@'127.0.0.1'""");
        Programs.end(server.process.toHandle(), "TERM");
        return directory;
    }

    private static MySqlServer launch(Product product, Path directory, String... options) {
        int port = freePort();
        List<String> command = product.serverCommand(directory);
        command.addAll(List.of("--bind-address=127.0.0.1", "--port=" + port, "--socket=" + directory + "/socket"));
        command.addAll(List.of(options));
        Path log = directory.resolve("log");
        MySqlServer server = new MySqlServer(product, directory, port, Programs.start(command, log));
        Programs.awaitConnection(server.process, () -> server.connectAsRoot("mysql"), log);
        return server;
    }

    private static int freePort() {
        try {
            return FreePorts.find(1).get(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the port on 127.0.0.1. */
    public int port() {
        return port;
    }

    /** Returns the JDBC URL of a database, with the ordinary user. Append further parameters with {@code &}. */
    public String jdbcUrl(String database) {
        return jdbcUrl(database, "app");
    }

    private String jdbcUrl(String database, String user) {
        // MariaDB's driver asks for TLS by default, and that server has no certificate.
        String tls = product.scheme.equals("mariadb") ? "&sslMode=disable" : "";
        return "jdbc:" + product.scheme + "://127.0.0.1:" + port + "/" + database + "?user=" + user + tls;
    }

    /** Runs statements as root in the database {@code shop}. */
    public void administer(String sql) {
        run("shop", sql);
    }

    /** Runs statements as root in the database {@code shop}. Returns the first value of the result, or "". */
    public String queryAsAdministrator(String sql) {
        return run("shop", sql);
    }

    private String run(String database, String sql) {
        try (Connection connection = connectAsRoot(database);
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

    private Connection connectAsRoot(String database) throws SQLException {
        return DriverManager.getConnection(jdbcUrl(database, "root") + "&allowMultiQueries=true");
    }

    /** Stops the server, and deletes its files. */
    @Override
    public void close() {
        Programs.end(process.toHandle(), "KILL");
        Programs.delete(directory);
    }

    /** The commands in which the two products differ. */
    private enum Product {
        MARIADB("mariadb") {
            @Override
            List<String> installCommand(Path directory) {
                return command(
                        installed("mariadb-install-db"),
                        directory,
                        "--auth-root-authentication-method=normal",
                        "--skip-test-db",
                        "--innodb-log-file-size=8M",
                        "--debug-no-sync");
            }

            @Override
            List<String> serverCommand(Path directory) {
                return command(installed("mariadbd"), directory, "--innodb-log-file-size=8M", "--debug-no-sync");
            }
        },

        MYSQL("mysql") {
            @Override
            List<String> installCommand(Path directory) {
                List<String> command = serverCommand(directory);
                command.add("--initialize-insecure");
                return command;
            }

            @Override
            List<String> serverCommand(Path directory) {
                return command(
                        Path.of(System.getenv(VARIABLE), "mysqld"),
                        directory,
                        "--innodb-redo-log-capacity=8M",
                        "--innodb-flush-method=nosync",
                        "--auto-generate-certs=off",
                        "--skip-log-bin",
                        "--mysqlx=off");
            }
        };

        private final String scheme;

        Product(String scheme) {
            this.scheme = scheme;
        }

        abstract List<String> installCommand(Path directory);

        abstract List<String> serverCommand(Path directory);

        private static Path installed(String program) {
            return Programs.find(program)
                    .orElseThrow(() -> new IllegalStateException(
                            program + " is missing: install MariaDB, for example with `.ci/run packages`"));
        }

        private static List<String> command(Path program, Path directory, String... options) {
            List<String> command = new ArrayList<>(Programs.unprivileged(
                    program.toString(),
                    "--no-defaults",
                    "--datadir=" + directory + "/data",
                    "--tmpdir=" + directory,
                    "--character-set-server=utf8mb4",
                    "--collation-server=utf8mb4_general_ci",
                    "--innodb-buffer-pool-size=32M",
                    "--innodb-doublewrite=0",
                    "--innodb-flush-log-at-trx-commit=0"));
            command.addAll(List.of(options));
            return command;
        }
    }
}
