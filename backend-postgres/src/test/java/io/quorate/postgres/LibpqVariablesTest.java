package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.support.CertificateAuthority;
import io.quorate.support.CertificateAuthority.KeyFormat;
import io.quorate.support.Gate;
import io.quorate.support.NeedsPostgres;
import io.quorate.support.postgres.ClientPrograms;
import io.quorate.support.postgres.PostgresServer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Connects with the same URI and the same environment as {@code psql}, and compares the connections. */
@Gate
@NeedsPostgres
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LibpqVariablesTest {

    private static final String PROTECTION = """
            select case when ssl then 'encrypted' else 'clear' end
            from pg_stat_ssl where pid = pg_backend_pid()""";

    private final PostgresServer plain = PostgresServer.start();
    private final PostgresServer tls = PostgresServer.start();

    /** The values of the upper-case words in the tables. */
    private final Map<String, String> words = new HashMap<>();

    @BeforeAll
    void issueCertificates(@TempDir Path directory) throws Exception {
        Path own = new CertificateAuthority(directory.resolve("own"))
                .issue("localhost", CertificateAuthority.MEMBER, 1, KeyFormat.SEC1);
        Files.setPosixFilePermissions(own.resolve("tls.key"), PosixFilePermissions.fromString("rw-------"));
        Path other = directory.resolve(".postgresql");
        var unused = new CertificateAuthority(other);
        Files.copy(other.resolve("ca.crt"), other.resolve("root.crt"));
        for (String file : List.of("tls.crt", "tls.key", "ca.crt")) {
            tls.administer("copy (select string_to_table('%s', chr(10))) to program 'umask 077; cat > %s'"
                    .formatted(Files.readString(own.resolve(file)), file.replace("tls", "server")));
        }
        tls.administer("create role guarded login password 'word'");
        plain.administer("create role guarded login password 'word'");
        tls.set("ssl_ca_file", "ca.crt");
        tls.set("ssl", "on");
        words.put("PLAIN", "localhost:" + plain.port() + "/shop");
        words.put("SECURE", "localhost:" + tls.port() + "/shop");
        words.put("MISNAMED", "127.0.0.1:" + tls.port() + "/shop");
        words.put("OWN", own.toString());
        words.put("OTHER", other.toString());
    }

    @AfterAll
    void stopServers() {
        plain.close();
        tls.close();
    }

    /** The last column is the oldest {@code psql} that knows the variables. The role app needs no password. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PLAIN                         | PGREQUIREPEER=other                              | clear     | 14
            PLAIN                         | PGSSLMODE=verify-full                            | refused   | 14
            PLAIN                         | PGSSLMODE=require                                | refused   | 14
            PLAIN                         | PGSSLMODE=required                               | refused   | 14
            PLAIN                         | PGREQUIRESSL=1                                   | refused   | 14
            PLAIN                         | PGREQUIRESSL=0                                   | clear     | 14
            PLAIN                         | PGREQUIRESSL=1 PGSSLMODE=prefer                  | clear     | 14
            PLAIN?sslmode=disable         | PGSSLMODE=verify-full PGSSLCRL=list              | clear     | 14
            PLAIN?sslmode=disable         | PGSSLMINPROTOCOLVERSION=TLSv1.3                  | clear     | 14
            PLAIN?sslmode=require         | PGSSLMODE=disable                                | refused   | 14
            PLAIN                         | PGSSLROOTCERT=OWN/ca.crt                         | clear     | 14
            SECURE                        | PGSSLMODE=disable                                | clear     | 14
            SECURE                        | PGSSLMODE=require                                | encrypted | 14
            SECURE                        | PGSSLMODE=require PGSSLROOTCERT=missing          | encrypted | 14
            SECURE                        | PGSSLMODE=require PGSSLROOTCERT=OTHER/ca.crt     | refused   | 14
            SECURE                        | PGSSLMODE=require HOME=OTHER/..                  | refused   | 15
            SECURE?sslmode=require        | PGSSLMODE=require HOME=OTHER/..                  | refused   | 15
            SECURE?sslmode=require        | PGSSLROOTCERT=OTHER/ca.crt                       | refused   | 14
            MISNAMED                      | PGSSLMODE=require PGSSLROOTCERT=OWN/ca.crt       | encrypted | 14
            MISNAMED                      | PGSSLMODE=verify-full PGSSLROOTCERT=OWN/ca.crt   | refused   | 14
            SECURE                        | PGSSLMODE=verify-full PGSSLROOTCERT=OWN/ca.crt   | encrypted | 14
            SECURE                        | PGSSLMODE=verify-full PGSSLROOTCERT=OTHER/ca.crt | refused   | 14
            SECURE?sslrootcert=OWN/ca.crt | PGSSLMODE=verify-full PGSSLROOTCERT=system       | encrypted | 14
            PLAIN                         | PGSSLROOTCERT=system                             | refused   | 16
            SECURE                        | PGSSLROOTCERT=system                             | refused   | 16
            SECURE?sslmode=require        | PGSSLROOTCERT=system                             | refused   | 16
            SECURE                        | PGSSLCERT=OWN/tls.crt PGSSLKEY=OWN/tls.key       | encrypted | 14
            SECURE                        | PGSSLMINPROTOCOLVERSION=TLSv1.2                  | encrypted | 14
            PLAIN                         | PGSSLNEGOTIATION=direct                          | refused   | 17
            SECURE                        | PGCHANNELBINDING=require                         | encrypted | 14
            SECURE                        | PGCHANNELBINDING=required                        | refused   | 14
            SECURE                        | PGCHANNELBINDING=require PGUSER=app              | refused   | 14
            PLAIN                         | PGCHANNELBINDING=require                         | refused   | 14
            PLAIN                         | PGCHANNELBINDING=prefer PGGSSENCMODE=disable     | clear     | 14
            SECURE                        | PGGSSENCMODE=require                             | refused   | 14
            PLAIN                         | PGREQUIREAUTH=scram-sha-256                      | clear     | 16
            PLAIN                         | PGREQUIREAUTH=!password,!md5                     | clear     | 16
            PLAIN                         | PGREQUIREAUTH=md5                                | refused   | 16
            PLAIN                         | PGREQUIREAUTH=scram-sha-256 PGUSER=app           | refused   | 16
            """)
    void connectionIsAsProtectedAsThatOfPsql(String server, String variables, String expected, int oldestPsql) {
        String uri = expand("postgresql://" + server);
        Map<String, String> environment = environment(variables);

        assertThat(protection(uri, environment)).isEqualTo(expected);
        if (ClientPrograms.areInstalled()
                && Integer.parseInt(plain.query("show server_version_num")) / 10_000 >= oldestPsql) {
            assertThat(ClientPrograms.query(uri, environment, PROTECTION).orElse("refused"))
                    .as("psql")
                    .isEqualTo(expected);
        }
    }

    /** The home directory OTHER/.. has a root certificate of the wrong authority, and OWN has none. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SECURE?sslmode=require&sslrootcert=OTHER/ca.crt     | HOME=OWN                   | refused   | 14
            SECURE?sslmode=require&sslrootcert=OWN/ca.crt       | HOME=OTHER/..              | encrypted | 14
            MISNAMED?sslmode=require&sslrootcert=OWN/ca.crt     | HOME=OWN                   | encrypted | 14
            SECURE?sslmode=require&sslrootcert=missing          | HOME=OTHER/..              | encrypted | 14
            SECURE?sslmode=require                              | HOME=OWN                   | encrypted | 14
            SECURE?sslmode=require                              | HOME=OTHER/..              | refused   | 15
            SECURE?sslmode=require&sslrootcert=                 | HOME=OTHER/..              | refused   | 15
            SECURE?sslrootcert=OTHER/ca.crt                     | PGSSLMODE=require          | refused   | 14
            SECURE?sslmode=require&sslrootcert=OTHER/ca.crt     | PGSSLROOTCERT=OWN/ca.crt   | refused   | 14
            SECURE?sslmode=require&sslrootcert=OWN/ca.crt       | PGSSLROOTCERT=OTHER/ca.crt | encrypted | 14
            PLAIN?sslrootcert=OTHER/ca.crt                      | HOME=OTHER/..              | clear     | 14
            """)
    void uriChecksTheServerAsPsqlDoes(String server, String variables, String expected, int oldestPsql) {
        connectionIsAsProtectedAsThatOfPsql(server, variables, expected, oldestPsql);
    }

    /** The first row is the form of Neon's URI. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SECURE?sslmode=require&channel_binding=require | HOME=OWN                 | encrypted
            SECURE?sslmode=require&channel_binding=require | PGUSER=app               | refused
            PLAIN?channel_binding=require                  | PGCHANNELBINDING=disable | refused
            PLAIN?channel_binding=prefer                   | PGCHANNELBINDING=require | clear
            SECURE?channel_binding=disable                 | PGCHANNELBINDING=require | encrypted
            SECURE?channel_binding=required                | HOME=OWN                 | refused
            """)
    void uriDemandsChannelBindingAsInPsql(String server, String variables, String expected) {
        connectionIsAsProtectedAsThatOfPsql(server, variables, expected, 14);
    }

    /** These are the intended differences from {@code psql}. The guide has the same list. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "PGSSLCRL=list PGSSLMODE=verify-full",
                "PGSSLCRLDIR=lists PGSSLMODE=require PGSSLROOTCERT=OWN/ca.crt",
                "PGSSLMINPROTOCOLVERSION=TLSv1.3",
                "PGSSLCERTMODE=require",
                "PGSSLROOTCERT=system",
                "PGSERVICE=shop"
            })
    void demandThatTheDriverCannotMeetIsRefused(String variables) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new PostgresUri(
                        URI.create("postgresql://app@one:1/shop?sslcert=own"), environment(variables)::get))
                .withMessageContaining(variables.substring(0, variables.indexOf('=')));
    }

    @Test
    void emptyVariablesDemandNothing() {
        assertThat(protection(expand("postgresql://PLAIN"), environment("PGSSLMODE= PGSERVICE= PGCHANNELBINDING=")))
                .isEqualTo("clear");
    }

    @Test
    void systemMeansTheTrustStoreOfTheJvm() {
        PostgresUri uri =
                new PostgresUri(URI.create("postgresql://one/shop"), environment("PGSSLROOTCERT=system")::get);

        assertThat(((PGSimpleDataSource) uri.dataSource()).getUrl())
                .contains("sslmode=verify-full", "sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory");
    }

    @Test
    void driverThatDoesNotEnforceChannelBindingIsRefused() {
        @SuppressWarnings("serial")
        PGSimpleDataSource old = new PGSimpleDataSource() {
            @Override
            public String getDescription() {
                return super.getDescription().replaceFirst("[0-9.]+$", "42.7.9");
            }
        };

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LibpqVariables(environment("PGCHANNELBINDING=require")::get, old).apply(null))
                .withMessageContainingAll("PGCHANNELBINDING", "42.7.12");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LibpqVariables(name -> null, old).apply("require"))
                .withMessageContainingAll("channel_binding", "42.7.12");
    }

    private static String protection(String uri, Map<String, String> environment) {
        try (Connection connection = new PostgresUri(URI.create(uri), environment::get)
                        .dataSource()
                        .getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(PROTECTION)) {
            row.next();
            return row.getString(1);
        } catch (SQLException | IllegalArgumentException e) {
            return "refused";
        }
    }

    private Map<String, String> environment(String variables) {
        Map<String, String> environment =
                new HashMap<>(Map.of("PGUSER", "guarded", "PGPASSWORD", "word", "HOME", expand("OWN")));
        for (String variable : variables.split(" ", -1)) {
            String[] parts = variable.split("=", 2);
            environment.put(parts[0], expand(parts[1]));
        }
        return environment;
    }

    private String expand(String text) {
        String expanded = text;
        for (Map.Entry<String, String> word : words.entrySet()) {
            expanded = expanded.replace(word.getKey(), word.getValue());
        }
        return expanded;
    }
}
