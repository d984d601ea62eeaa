package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.support.Full;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import liquibase.Liquibase;
import liquibase.Scope;
import liquibase.changelog.FastCheckService;
import liquibase.database.jvm.JdbcConnection;
import liquibase.resource.ClassLoaderResourceAccessor;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Flyway and Liquibase run the migrations of the jar beside the application's own ones. */
@Full
final class MigrationToolsTest extends ServerTest {

    @ParameterizedTest
    @CsvSource({"quorate, flyway", "order, named"})
    void flywayInstallsUpgradesAndNeverDowngrades(String schema, String folder, @TempDir Path own, @TempDir Path next)
            throws Exception {
        Files.writeString(own.resolve("V1__orders.sql"), "create table orders (id int)");
        flyway(schema, own, "classpath:db/quorate/" + folder);
        LockLease lease = hold(schema);

        Files.writeString(own.resolve("V2__price.sql"), "alter table orders add price int");
        flyway(schema, own, "filesystem:" + writeRelease(next, new NextRelease(true).script()));
        flyway(schema, own, "classpath:db/quorate/" + folder);

        assertUpgraded(schema, lease);
    }

    @Test
    void flywayUpgradesVersion1(@TempDir Path own, @TempDir Path earlier) throws Exception {
        flyway("quorate", own, "filesystem:" + writeRelease(earlier, FrozenScripts.version1("5a4cd0937")));
        assertThatThrownBy(() -> hold("quorate")).hasMessageContaining("run your migrations");

        flyway("quorate", own, "classpath:db/quorate/flyway");

        assertThat(hold("quorate").isHeld()).isTrue();
    }

    private void flyway(String schema, Path own, String location) {
        Flyway flyway = Flyway.configure()
                .dataSource(server.dataSource())
                .locations("filesystem:" + own, location)
                .placeholders(location.endsWith("/flyway") ? Map.of() : Map.of("quorate_schema", schema))
                .validateMigrationNaming(true)
                .load();
        flyway.migrate();
        flyway.validate();
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorate", "order"})
    @ResourceLock("liquibase")
    void liquibaseInstallsUpgradesAndNeverDowngrades(String schema, @TempDir Path own) throws Exception {
        Path changelog = Files.writeString(own.resolve("changelog.yaml"), """
                databaseChangeLog:
                  - include: {file: db/quorate/liquibase.xml}
                  - changeSet: {id: 1, author: shop, changes: [sql: {sql: create table orders (id int)}]}
                """);
        Path jar = jar();
        Path earlier = own.resolve("earlier");
        writeRelease(earlier, FrozenScripts.version1("5a4cd0937"));
        liquibase(schema, own, earlier);
        assertThatThrownBy(() -> hold(schema)).hasMessageContaining("run your migrations");
        liquibase(schema, own, jar);
        LockLease lease = hold(schema);

        Path next = own.resolve("next");
        writeRelease(next, new NextRelease(true).script());
        Files.writeString(
                changelog,
                Files.readString(changelog) + "  - changeSet: {id: 2, author: shop,"
                        + " changes: [sql: {sql: alter table orders add price int}]}");
        liquibase(schema, own, next);
        liquibase(schema, own, jar);

        assertUpgraded(schema, lease);
    }

    @SuppressWarnings("deprecation") // Spring Boot calls Liquibase in the same way.
    private void liquibase(String schema, Path own, Path jar) throws Exception {
        // Otherwise Liquibase remembers in this process that the database is up to date.
        Scope.getCurrentScope().getSingleton(FastCheckService.class).clearCache();
        try (URLClassLoader path = new URLClassLoader(
                        new URL[] {own.toUri().toURL(), jar.toUri().toURL()}, null);
                Liquibase tool = new Liquibase(
                        "changelog.yaml",
                        new ClassLoaderResourceAccessor(path),
                        new JdbcConnection(server.dataSource().getConnection()))) {
            if (!schema.equals("quorate")) {
                tool.setChangeLogParameter("quorate_schema", schema);
            }
            tool.update();
        }
    }

    private static Path jar() throws URISyntaxException {
        return Path.of(
                Schema.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** Writes the migrations of another release, and returns the folder for Flyway. */
    private static Path writeRelease(Path root, String script) throws IOException, URISyntaxException {
        Path folder = Files.createDirectories(root.resolve("db/quorate/named"));
        Files.writeString(
                folder.resolve("R__quorate.sql"), script.replaceAll("\\bquorate\\b", "\"\\${quorate_schema}\""));
        Files.copy(jar().resolve("db/quorate/liquibase.xml"), root.resolve("db/quorate/liquibase.xml"));
        return folder;
    }

    private LockLease hold(String schema) throws InterruptedException {
        return own(Quorate.open(server.uri() + "?createSchema=false&schema=" + schema))
                .lock("a")
                .acquire();
    }

    private void assertUpgraded(String schema, LockLease lease) throws Exception {
        Backend next = new NextRelease(true).backend(server.uri() + "?createSchema=false&schema=" + schema);
        assertThat(client("next", next, TIMEOUT).lock("a").tryAcquire()).isEmpty();
        assertThat(lease.isHeld()).isTrue();
        assertThat(server.query("select count(price) from orders")).isEqualTo("0");
    }
}
