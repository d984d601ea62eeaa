package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.AccessDeniedException;
import io.quorate.Quorate;
import io.quorate.support.Gate;
import io.quorate.support.NeedsPostgres;
import io.quorate.support.postgres.ClientPrograms;
import io.quorate.support.postgres.PostgresServer;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Gives generated URIs, variables and password files to Quorate and to {@code psql}. Quorate must reach the same server
 * as the same role, or refuse a setting by name. The property {@code psql.cases} sets the number of seeds.
 *
 * <p>Each case leads to a server of this test: none leaves the host or the port to a built-in default.
 * {@link PostgresUriTest} checks those defaults without a connection.
 */
@Gate
@NeedsPostgres
@Isolated("sets the system property that names the driver's password file")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PsqlDifferentialTest {

    private static final String HOST = "127.0.0.1";
    private static final String PASSFILE_PROPERTY = "org.postgresql.pgpassfile";
    private static final String FAILED = "failed: ";
    private static final String IDENTITY = """
            select concat_ws(' ', inet_server_port(), current_database(), session_user, current_user,
                replace(current_setting('application_name'), 'psql', 'Quorate'))""";

    private final PostgresServer first = PostgresServer.start();
    private final PostgresServer second = PostgresServer.start();
    private final PostgresServer standby = first.startStandby();

    @BeforeAll
    void createRoles() {
        first.administer("create role guarded login password 'wo:rd '; create role other login role app, guarded");
        second.administer("create role guarded login password 'second'; create role other login role app, guarded");
        standby.catchUpWith(first);
    }

    @AfterAll
    void stopServers() {
        standby.close();
        second.close();
        first.close();
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("psql.cases", 100));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void reachesTheServerAndRoleOfPsqlOrRefusesByName(int seed, @TempDir Path home) throws IOException {
        assumeTrue(ClientPrograms.areInstalled(), "psql is installed");
        Case input = new Case(seed, home);
        String description = "seed " + seed + ": " + input.uri + " " + input.variables + " " + input.passwords;

        Optional<String> psql = ClientPrograms.query(input.uri, input.variables, IDENTITY);
        String quorate;
        // The driver reads PGPASSFILE from the real environment, which a test cannot change.
        System.setProperty(PASSFILE_PROPERTY, home.resolve(".pgpass").toString());
        try {
            quorate = identity(input.uri, input.variables);
        } finally {
            System.clearProperty(PASSFILE_PROPERTY);
        }

        if (psql.isEmpty()) {
            // After a failed login, psql gives up, but the driver tries the next host. The guide lists that difference.
            boolean triedNextHost =
                    input.uri.contains("," + HOST + ":" + second.port()) && quorate.startsWith(second.port() + " ");
            if (!triedNextHost) {
                assertThat(quorate).as(description).startsWith(FAILED);
            }
        } else if (!quorate.startsWith(FAILED) || input.refusable.stream().noneMatch(quorate::contains)) {
            assertThat(quorate).as(description).isEqualTo(psql.get());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void passwordFileMayHaveAByteOrderMark(String encoding, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("password"), "\uFEFFwo:rd \r\n", Charset.forName(encoding));

        assertThat(identity(guardedUri(file), Map.of())).isEqualTo(first.port() + " shop guarded guarded Quorate");
    }

    @Test
    void failedLoginMentionsTrailingSpaces(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("password"), "hunter2 \n");
        assertThatThrownBy(() -> Quorate.open(guardedUri(file)))
                .isInstanceOf(AccessDeniedException.class)
                .hasMessageContaining("trailing spaces")
                .hasMessageNotContaining("hunter2");

        Files.writeString(file, "hunter2\n");
        assertThat(identity(guardedUri(file), Map.of())).startsWith(FAILED).doesNotContain("spaces");
    }

    @Test
    void passwordFileInAnotherEncodingIsRefused(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("password"), "w\u00F6rd", StandardCharsets.ISO_8859_1);

        assertThat(identity(guardedUri(file), Map.of())).contains("the password file", "UTF-8");
    }

    private String guardedUri(Path passwordFile) {
        return first.uri().replace("app@", "guarded@") + "?passwordFile=" + passwordFile;
    }

    private String identity(String uri, Map<String, String> variables) {
        PGSimpleDataSource source;
        try {
            source = (PGSimpleDataSource) new PostgresUri(URI.create(uri), variables::get).dataSource();
        } catch (IllegalArgumentException e) {
            return FAILED + e.getMessage();
        }
        // Even a fault in Quorate must not lead this test to a foreign server.
        assertThat(source.getServerNames()).as("%s %s", uri, variables).containsOnly(HOST);
        assertThat(IntStream.of(source.getPortNumbers()))
                .as("%s %s", uri, variables)
                .isSubsetOf(first.port(), second.port(), standby.port());
        // The driver would remember the failed login of an earlier case for a second, and skip that host.
        source.setHostRecheckSeconds(0);
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(IDENTITY)) {
            row.next();
            return row.getString(1);
        } catch (SQLException e) {
            return FAILED + SqlFailures.describe(e);
        }
    }

    /** One generated input. */
    private final class Case {
        private final SplittableRandom random;
        private final Map<String, String> variables = new TreeMap<>();
        private final List<String> parameters = new ArrayList<>();
        private final List<String> passwords = new ArrayList<>();
        private final String uri;

        /** The names that Quorate may refuse. These are the intended differences, and the guide has the same list. */
        private final List<String> refusable = new ArrayList<>();

        Case(int seed, Path home) throws IOException {
            random = new SplittableRandom(seed);
            String user = pick("", "", "@", "app@", "guarded@", "guarded@", "gu%61rded@");
            String servers = servers();
            String database = database();
            addVariables(home);
            addParameters();
            writePasswords(home.resolve(".pgpass"));
            uri = pick("postgresql://", "postgres://")
                    + user
                    + servers
                    + database
                    + (parameters.isEmpty() ? "" : "?" + String.join("&", parameters));
        }

        private String servers() {
            variables.put("PGPORT", anyPort());
            return switch (random.nextInt(12)) {
                case 0, 1, 2, 3 -> HOST;
                case 4 -> {
                    variables.put("PGHOST", HOST);
                    refusable.add("PGHOST");
                    yield pick("", ":" + anyPort());
                }
                case 5 -> {
                    variables.put("PGHOSTADDR", HOST);
                    refusable.add("PGHOSTADDR");
                    yield "127.0.0.2:" + anyPort();
                }
                case 6 -> {
                    refusable.add("same password for all hosts");
                    yield HOST + ":" + first.port() + "," + HOST + ":" + second.port();
                }
                case 7, 8 -> standbyAndPrimary();
                default -> {
                    sometimes(3, "PGPORT", "", "malformed");
                    sometimes(3, "PGHOST", HOST);
                    sometimes(3, "PGHOSTADDR", HOST, "");
                    String port = anyPort();
                    if (random.nextInt(3) == 0) {
                        parameters.add(
                                "target_session_attrs=" + pick("any", "read-write", "primary", "prefer-standby"));
                    }
                    yield HOST + ":" + port;
                }
            };
        }

        /** Always demands a kind of server, because Quorate's default is the primary, and that of psql is the first. */
        private String standbyAndPrimary() {
            String kind = pick("read-write", "read-write", "primary", "primary", "standby", "prefer-standby");
            String name = pick("target_session_attrs", "PGTARGETSESSIONATTRS");
            variables.put("PGTARGETSESSIONATTRS", name.startsWith("PG") ? kind : "read-only");
            if (!name.startsWith("PG")) {
                parameters.add(name + "=" + kind);
            }
            if (kind.contains("standby")) {
                refusable.add(name);
            }
            return HOST + ":" + standby.port() + "," + HOST + ":" + first.port();
        }

        private String database() {
            sometimes(3, "PGDATABASE", "shop", "postgres");
            if (random.nextInt(20) == 0) {
                refusable.add("PGDATABASE");
                return "/";
            }
            return pick("/shop", "/sh%6Fp", "/postgres");
        }

        private void addVariables(Path home) throws IOException {
            variables.put("HOME", home.toString());
            variables.put("PGPASSFILE", home.resolve(".pgpass").toString());
            variables.put("PGUSER", pick("app", "other", "guarded", "guarded", ""));
            sometimes(2, "PGPASSWORD", "wo:rd ", "second", "", "");
            sometimes(4, "PGAPPNAME", "billing");
            sometimes(6, "PGCONNECT_TIMEOUT", "30");
            sometimes(6, "PGSSLMODE", "disable", "prefer");
            sometimes(6, "PGOPTIONS", "-c work_mem=8MB", "-c role=other", "--ROLE=other", "-crole=other");
            if (variables.getOrDefault("PGOPTIONS", "").endsWith("other")) {
                refusable.add("PGOPTIONS");
            }
            if (random.nextInt(10) == 0) {
                String service = "[shop]\nhost=" + HOST + "\nport=" + second.port() + "\nuser=other\n";
                variables.put(
                        "PGSERVICEFILE",
                        Files.writeString(home.resolve("services"), service).toString());
                variables.put("PGSERVICE", "shop");
                refusable.add("PGSERVICE");
            }
        }

        private void addParameters() {
            for (String obeyed : List.of(
                    pick("user=other", "user=guarded", "user="),
                    "application_name=a%20b+c",
                    pick("connect_timeout=30", "connect_timeout=0"),
                    pick("channel_binding=prefer", "channel_binding=disable"),
                    "sslmode=disable")) {
                if (random.nextInt(5) == 0) {
                    parameters.add(obeyed);
                }
            }
            if (random.nextInt(10) == 0) {
                String refused = pick(
                        "port=" + second.port(),
                        "host=" + HOST,
                        "hostaddr=" + HOST,
                        "dbname=postgres",
                        "options=-crole%3Dother",
                        "passfile=missing",
                        "keepalives=1");
                parameters.add(refused);
                refusable.add("parameter " + refused.substring(0, refused.indexOf('=')));
            }
        }

        private void writePasswords(Path file) throws IOException {
            passwords.add(pick("# comment", "", "elsewhere:*:*:*:wrong", "*:*:*:other:wrong", "*:*:postgres:*:wrong"));
            String rest = pick(":*:guarded:", ":shop:*:", ":*:*:");
            String host = pick(HOST, "*");
            if (random.nextInt(6) > 0) {
                passwords.add(host + ":" + second.port() + rest + "second");
                passwords.add(host + ":" + first.port() + rest + "wo\\:rd ");
                passwords.add(host + ":" + standby.port() + rest + "wo\\:rd ");
            }
            passwords.add(pick("", "*:*:*:*:wrong", "*:*:*:*:wo\\:rd "));
            String end = pick("\n", "\r\n");
            Files.writeString(file, String.join(end, passwords) + end);
            // If others may read the file, psql ignores it, but the driver may not. The guide lists that difference.
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }

        private String anyPort() {
            return Integer.toString(random.nextBoolean() ? first.port() : second.port());
        }

        private void sometimes(int oneIn, String variable, String... values) {
            if (random.nextInt(oneIn) == 0) {
                variables.put(variable, pick(values));
            }
        }

        private String pick(String... values) {
            return values[random.nextInt(values.length)];
        }
    }
}
