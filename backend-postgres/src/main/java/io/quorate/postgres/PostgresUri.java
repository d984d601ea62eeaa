package io.quorate.postgres;

import static io.quorate.spi.kit.BackendText.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.spi.kit.BackendText;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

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

    /** The other parameters of libpq, up to version 18. A message may repeat these names: they are no passwords. */
    private static final List<String> UNSUPPORTED = List.of("""
            client_encoding dbname fallback_application_name gssdelegation gssencmode gsslib host hostaddr keepalives
            keepalives_count keepalives_idle keepalives_interval krbsrvname load_balance_hosts max_protocol_version
            min_protocol_version oauth_client_id oauth_client_secret oauth_issuer oauth_scope options passfile port
            replication require_auth requirepeer requiressl scram_client_key scram_server_key service ssl
            ssl_max_protocol_version ssl_min_protocol_version sslcertmode sslcompression sslcrl sslcrldir
            sslkeylogfile sslnegotiation sslsni tcp_user_timeout""".split("\\s", -1));

    private static final int LONGEST_TIMEOUT_SECONDS = 3_600;

    private final PostgresOptions.Builder builder = PostgresOptions.builder();
    private final DriverDataSource dataSource = new DriverDataSource();
    private final PostgresOptions options;
    private final Set<String> parameters = new HashSet<>();
    private boolean leavesPortOpen;
    private @Nullable String channelBinding;
    private @Nullable String sessionAttributes;

    /** The value of {@code connect_timeout}. Zero or less sets no limit beyond {@code connectionTimeout}. */
    private int connectSeconds;

    /**
     * @throws IllegalArgumentException if the URI is malformed, or the environment demands what the driver cannot do
     */
    PostgresUri(URI uri, Function<String, @Nullable String> environment) {
        String applicationName = environment.apply("PGAPPNAME");
        dataSource.setApplicationName(
                applicationName == null || applicationName.isEmpty() ? "Quorate" : applicationName);
        try {
            read(uri);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    printable("not a PostgreSQL URI: " + e.getMessage() + "; expected " + FORM));
        }
        new LibpqDestination(environment, dataSource).apply(leavesPortOpen, sessionAttributes);
        new LibpqVariables(environment, dataSource).apply(channelBinding);
        if (connectSeconds > 0 && !parameters.contains("connectionTimeout")) {
            builder.connectionTimeout(Duration.ofSeconds(connectSeconds));
        }
        options = builder.build();
        int seconds = (int) options.connectionTimeout().toSeconds();
        // The limit of libpq includes the login, for which the driver has separate limits.
        dataSource.setConnectTimeout(connectSeconds > 0 ? connectSeconds : seconds);
        dataSource.setSocketTimeout(dataSource.getConnectTimeout());
        if (connectSeconds > 0) {
            dataSource.setSslResponseTimeout(connectSeconds * 1_000);
        }
        dataSource.setCancelSignalTimeout(seconds);
        dataSource.setTcpKeepAlive(true);
    }

    DataSource dataSource() {
        return dataSource;
    }

    PostgresOptions options() {
        return options;
    }

    private void read(URI uri) {
        String authority = uri.getRawAuthority();
        require(authority != null, "the host is missing, and Quorate does not read PGHOST");
        int at = requireNonNull(authority).lastIndexOf('@');
        if (at > 0) {
            require(!authority.substring(0, at).contains(":"), PASSWORD_ADVICE);
            dataSource.setUser(decode(authority.substring(0, at)));
        }
        readServers(authority.substring(at + 1).replace("%5B", "[").replace("%5D", "]"));
        require(uri.getRawFragment() == null, "a fragment has no meaning");
        require(
                uri.getRawPath().matches("/[^/@]+"),
                "the path must be the name of the database, and Quorate does not read PGDATABASE");
        dataSource.setDatabaseName(decode(uri.getRawPath().substring(1)));

        String query = uri.getRawQuery();
        for (String parameter : query == null || query.isEmpty() ? new String[0] : query.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            set(parts[0], parts.length == 2 ? decode(parts[1]) : "");
            require(parameters.add(parts[0]), "the parameter " + parts[0] + " occurs twice");
        }
    }

    private void readServers(String servers) {
        String[] all = servers.split(",", -1);
        String[] hosts = new String[all.length];
        int[] ports = new int[all.length];
        for (int i = 0; i < all.length; i++) {
            Matcher server = SERVER.matcher(all[i]);
            require(server.matches(), "a server must be host or host:port, and Quorate does not read PGHOST");
            // With several hosts, libpq takes a missing port for 5432, whatever the environment says.
            leavesPortOpen = all.length == 1 && server.group(2) == null;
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
            case "passwordFile" -> dataSource.readPasswordFrom(readableFile(value));
            case "application_name" -> dataSource.setApplicationName(value);
            case "channel_binding" -> channelBinding = value;
            case "target_session_attrs" -> sessionAttributes = value;
            case "connect_timeout" -> {
                require(value.matches("[+-]?[0-9]{1,9}"), "connect_timeout must be a number of seconds");
                connectSeconds = Math.min(Integer.parseInt(value), LONGEST_TIMEOUT_SECONDS);
            }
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
            default -> throw new IllegalArgumentException(whyRefused(name));
        }
    }

    private static String whyRefused(String name) {
        if (!UNSUPPORTED.contains(name)) {
            return "a parameter is unknown; known are application_name, channel_binding, connect_timeout,"
                    + " connectionTimeout, createSchema, flushLocks, losslessFailover, passwordFile, pollInterval,"
                    + " schema, sslcert, sslkey, sslmode, sslrootcert, target_session_attrs and user";
        }
        String advice = switch (name) {
            case "host", "hostaddr", "port", "dbname", "service" -> "name the server and the database before the ?";
            case "passfile" -> "set PGPASSFILE instead";
            case "ssl", "requiressl" -> "set sslmode instead";
            case "gssencmode" -> "set PGGSSENCMODE instead";
            case "require_auth" -> "set PGREQUIREAUTH instead";
            default -> "remove it, or give Quorate a data source with the JDBC driver's own setting";
        };
        return "Quorate does not support libpq's parameter " + name + "; " + advice;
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
}
