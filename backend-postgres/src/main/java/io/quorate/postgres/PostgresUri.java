package io.quorate.postgres;

import static io.quorate.spi.kit.BackendText.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.spi.kit.BackendText;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Reads a URI as {@link PostgresBackendProvider} describes it. No message repeats a part of the URI, because a
 * misplaced password could be in any of them.
 */
final class PostgresUri {

    private static final String FORM = "postgresql://user@host:5432/database?schema=quorate";
    private static final Pattern SERVER = Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[A-Za-z0-9._-]+)(?::([0-9]{1,5}))?");
    static final int DEFAULT_PORT = 5432;
    private static final String PASSWORD_ADVICE = "a password is refused, because URIs are logged;"
            + " set PGPASSWORD, use a .pgpass file, or name a file with the parameter passwordFile";

    private final PostgresOptions.Builder builder = PostgresOptions.builder();
    private final DriverDataSource dataSource = new DriverDataSource();
    private final PostgresOptions options;

    /**
     * @throws IllegalArgumentException if the URI is malformed, or the environment demands an unsupported protection
     */
    PostgresUri(URI uri, Function<String, @Nullable String> environment) {
        dataSource.setUser(environment.apply("PGUSER"));
        dataSource.setPassword(environment.apply("PGPASSWORD"));
        try {
            read(uri);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    printable("not a PostgreSQL URI: " + e.getMessage() + "; expected " + FORM));
        }
        new LibpqVariables(environment, dataSource).apply();
        options = builder.build();
        int seconds = (int) options.connectionTimeout().toSeconds();
        dataSource.setConnectTimeout(seconds);
        dataSource.setSocketTimeout(seconds);
        dataSource.setCancelSignalTimeout(seconds);
        dataSource.setTcpKeepAlive(true);
        dataSource.setApplicationName("Quorate");
    }

    DataSource dataSource() {
        return dataSource;
    }

    PostgresOptions options() {
        return options;
    }

    private void read(URI uri) {
        String authority = uri.getRawAuthority();
        require(authority != null, "the host is missing");
        int at = requireNonNull(authority).lastIndexOf('@');
        if (at >= 0) {
            require(!authority.substring(0, at).contains(":"), PASSWORD_ADVICE);
            dataSource.setUser(decode(authority.substring(0, at)));
        }
        readServers(authority.substring(at + 1).replace("%5B", "[").replace("%5D", "]"));
        require(uri.getRawFragment() == null, "a fragment has no meaning");
        require(uri.getRawPath().matches("/[^/@]+"), "the path must be the name of the database");
        dataSource.setDatabaseName(decode(uri.getRawPath().substring(1)));

        String query = uri.getRawQuery();
        Set<String> seen = new HashSet<>();
        for (String parameter : query == null || query.isEmpty() ? new String[0] : query.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            set(parts[0], parts.length == 2 ? decode(parts[1]) : "");
            require(seen.add(parts[0]), "the parameter " + parts[0] + " occurs twice");
        }
    }

    private void readServers(String servers) {
        String[] all = servers.split(",", -1);
        String[] hosts = new String[all.length];
        int[] ports = new int[all.length];
        for (int i = 0; i < all.length; i++) {
            Matcher server = SERVER.matcher(all[i]);
            require(server.matches(), "a server must be host or host:port");
            hosts[i] = server.group(1);
            ports[i] = server.group(2) == null ? DEFAULT_PORT : Integer.parseInt(server.group(2));
            require(ports[i] >= 1 && ports[i] <= 65_535, "a port must be between 1 and 65535");
        }
        dataSource.setServerNames(hosts);
        dataSource.setPortNumbers(ports);
        if (all.length > 1) {
            dataSource.setTargetServerType("primary");
            // By default the driver remembers for 10 seconds that a server was a standby.
            dataSource.setHostRecheckSeconds(1);
        }
    }

    private void set(String name, String value) {
        switch (name) {
            case "schema" -> builder.schema(value);
            case "createSchema" -> builder.createSchema(flag(name, value));
            case "connectionTimeout" -> builder.connectionTimeout(BackendText.duration(name, value));
            case "pollInterval" -> builder.pollInterval(BackendText.duration(name, value));
            case "losslessFailover" -> builder.losslessFailover(flag(name, value));
            case "flushLocks" -> builder.flushLocks(flag(name, value));
            case "user" -> dataSource.setUser(value);
            case "passwordFile" -> dataSource.passwordFile = readableFile(value).toString();
            case "sslmode" -> {
                require(
                        LibpqVariables.SSL_MODES.contains(value),
                        "sslmode must be disable, allow, prefer, require, verify-ca or verify-full");
                dataSource.setSslMode(value);
            }
            case "sslrootcert" -> dataSource.setSslRootCert(value);
            case "sslcert" -> dataSource.setSslCert(value);
            case "sslkey" -> dataSource.setSslKey(value);
            case "password", "sslpassword" -> throw new IllegalArgumentException(PASSWORD_ADVICE);
            default ->
                throw new IllegalArgumentException("a parameter is unknown; known are connectionTimeout, createSchema,"
                        + " flushLocks, losslessFailover, passwordFile, pollInterval, schema, sslcert, sslkey,"
                        + " sslmode, sslrootcert and user");
        }
    }

    private static Path readableFile(String name) {
        String problem = "passwordFile must name a file that this process can read";
        try {
            Path file = Path.of(name);
            require(Files.isRegularFile(file) && Files.isReadable(file), problem);
            return file;
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static boolean flag(String name, String value) {
        require(value.equals("true") || value.equals("false"), name + " must be true or false");
        return value.equals("true");
    }

    private static String decode(String raw) {
        return URLDecoder.decode(raw.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    /**
     * The driver's data source without a pool. It reads the password file each time, so that the password can change.
     */
    private static final class DriverDataSource extends PGSimpleDataSource {
        private static final long serialVersionUID = 1L;

        private @Nullable String passwordFile;

        @Override
        public Connection getConnection() throws SQLException {
            if (passwordFile == null) {
                return super.getConnection();
            }
            try (BufferedReader file = Files.newBufferedReader(Path.of(passwordFile))) {
                return getConnection(getUser(), file.readLine());
            } catch (IOException e) {
                throw new SQLException("the password file cannot be read", "28000", e);
            }
        }
    }
}
