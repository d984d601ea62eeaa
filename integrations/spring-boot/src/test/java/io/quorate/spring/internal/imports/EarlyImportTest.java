package io.quorate.spring.internal.imports;

import static io.quorate.spring.internal.imports.ImportRulesTest.CODE;
import static io.quorate.spring.internal.imports.ImportRulesTest.TRAP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.spring.internal.imports.ImportDifferentialTest.Settings;
import io.quorate.spring.internal.imports.ImportDifferentialTest.Shop;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** An import arrives before the conditions, but cannot change how it is loaded. */
@Gate
final class EarlyImportTest extends EarlyImportFixture {

    private static final String IMPORT = "quorate:prices?allow=shop&allow=spring&allow=quorate&allow=logging.level";

    @Test
    void keyThatTheImportDependsOnFailsAtStartup() throws InterruptedException {
        String[] own = {"--quorate.owner-name=${shop.owner:me}", "--spring.profiles.active=${shop.stage:dev}"};
        List<String> keys = List.of(
                "quorate.member.addresses",
                "quorate.namespace",
                "shop.owner",
                "shop.stage",
                "spring.config.import",
                "spring.profiles.include");
        ConfigUpdate all = ConfigUpdate.create().force();
        start(Shop.class, IMPORT, own);
        for (String key : keys) {
            assertRefused(set(key, "x"), "before Quorate connects");
            all = all.set(key, "x");
        }
        prices.publish(all);

        assertThatThrownBy(() -> start(Shop.class, IMPORT, own))
                .hasMessageContaining("cannot set " + String.join(", ", keys) + ":");
        assertThatThrownBy(() -> start(Shop.class, IMPORT, "--quorate.uri=${shop.backend}"))
                .hasMessageContaining("needs shop.backend to connect");
    }

    @Test
    void importStartsNoMemberFromAUri(@TempDir Path folder) throws IOException {
        Path key = Files.writeString(folder.resolve("key"), "ab".repeat(32));
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        Path file = Files.writeString(
                folder.resolve("member.properties"),
                "cluster=a\nmember=1\nmember.1=127.0.0.1:0\ndirectory=data\nkey.file=key\nbootstrap=true");

        assertThatThrownBy(() -> start(Shop.class, IMPORT, "--quorate.uri=member:" + file))
                .hasStackTraceContaining("does not start a member");
        assertThat(folder.resolve("data")).doesNotExist();
    }

    @Test
    void conditionNeedsARestartAndRunsNoCode() throws InterruptedException {
        start(Shop.class, IMPORT);
        String attack = "' + " + CODE + " + '";

        assertThat(prices.check(set("shop.gifts", "true")).restartKeys()).containsExactly("shop.gifts");
        assertRefused(set("shop.mode", attack), "would run it as code");
        assertRefused(set("shop.mode", "environment.systemEnvironment"), "would run it as code");
        prices.publish(set("shop.mode", "${shop.x}").set("shop.x", attack).force());
        assertThatThrownBy(() -> start(Shop.class, IMPORT, "--quorate.operation-timeout=5s"))
                .hasMessageContaining("shop.x: a @ConditionalOn");
        assertThat(System.clearProperty(TRAP)).isNull();
    }

    static class Flags {
        @Bean
        @ConditionalOnProperty("shop.pool.size")
        String large() {
            return "";
        }

        @Bean
        @ConfigurationProperties("shop.pool")
        ImportRefreshTest.Pool pool() {
            return new ImportRefreshTest.Pool();
        }
    }

    @Test
    void conditionNeedsARestartAlthoughABeanIsRebound() throws InterruptedException {
        start(Flags.class, IMPORT);

        assertThat(apply(set("shop.pool.size", "2")).restartKeys()).containsExactly("shop.pool.size");
    }

    @Test
    void encryptedValueIsChecked() throws InterruptedException {
        start(Shop.class, IMPORT, "--encrypt.key=" + KEY);

        assertRefused(set("shop.password", cipher("#{1}")), "would run it as code");
        assertRefused(set("shop.password", cipher(cipher("#{1}"))), "encrypted twice");
        assertRefused(set("shop.password", "{cipher}damaged"), "cannot decrypt");
    }

    @Test
    void removalUncoversAnEncryptedValueOfTheApplication(@TempDir Path directory) throws Exception {
        Path own = Files.writeString(
                directory.resolve("own.properties"), "shop.password=" + cipher("own") + "\nencrypt.key=" + KEY);
        prices.publish(set("shop.password", "imported"));
        ConfigurableApplicationContext shop = start(Shop.class, "file:" + own + "," + IMPORT);

        apply(ConfigUpdate.create().remove("shop.password"));

        assertThat(shop.getEnvironment().getProperty("shop.password")).isEqualTo("own");
    }

    @Test
    void profileFileMayNameTheBackend(@TempDir Path directory) throws IOException, InterruptedException {
        Files.writeString(directory.resolve("application.properties"), "quorate.uri=embedded:\n");
        Files.writeString(directory.resolve("application-prod.properties"), "quorate.uri=" + uri);
        prices.publish(set("shop.gifts", "true"));

        ConfigurableApplicationContext shop = start(
                Shop.class,
                "",
                "--spring.config.import=" + IMPORT,
                "--spring.config.location=file:" + directory + "/",
                "--spring.profiles.active=prod");

        assertThat(shop.containsBean("gifts")).isTrue();
    }

    @Test
    void keyThatSpringReadsBeforeTheImportFailsAtStartup(@TempDir Path directory) throws Exception {
        Files.writeString(
                directory.resolve("application-prod.properties"),
                "spring.config.import=optional:file:" + directory + "/${shop.region:eu}.properties");
        prices.publish(set("shop.region", "us").set("shop.vault", "b"));
        SpringApplicationBuilder application = withBackend(new SpringApplicationBuilder(Starter.class))
                .web(WebApplicationType.NONE)
                .properties("spring.config.location=file:" + directory + "/", "spring.profiles.active=prod")
                .listeners(new ImportConnectionTest.PostProcessor(all -> all.getProperty("shop.vault")));

        assertThatThrownBy(() ->
                        application.run("--spring.config.import=" + IMPORT).close())
                .hasMessageContaining("cannot set shop.region, shop.vault:");
    }

    @Test
    void contextWithoutASpringApplicationRefusesAUsedKey() throws InterruptedException {
        prices.publish(set("shop.gifts", "true"));

        new ApplicationContextRunner()
                .withPropertyValues("spring.config.import=" + IMPORT, "quorate.uri=" + uri)
                .withInitializer(new ConfigDataApplicationContextInitializer())
                .withUserConfiguration(Shop.class, Starter.class)
                .run(shop -> assertThat(shop).getFailure().hasStackTraceContaining("cannot set shop.gifts:"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refreshKeepsTheCheckedRevision(boolean hasLegacyBootstrap) throws InterruptedException {
        prices.publish(set("shop.max-days", "2"));
        ConfigurableApplicationContext shop = start(
                Shop.class,
                "",
                "--spring.config.import=" + IMPORT,
                "--quorate.uri=" + uri,
                "--spring.cloud.bootstrap.enabled=" + hasLegacyBootstrap);
        apply(set("shop.max-days", "3"));
        apply(set("shop.max-days", "many").force());

        for (int i = 0; i < 3; i++) {
            assertThat(shop.getBean(ContextRefresher.class).refresh()).doesNotContain("shop.max-days");
            assertThat(shop.getEnvironment().getProperty("shop.max-days")).isEqualTo("3");
        }
        apply(set("shop.max-days", "4"));
        assertThat(shop.getEnvironment().getProperty("shop.max-days")).isEqualTo("4");
    }

    @Test
    void invalidRevisionReachesNeitherBeansNorFile(@TempDir Path directory) throws IOException, InterruptedException {
        Path file = directory.resolve("prices");
        String location = IMPORT + "&last-good-file=" + file;
        prices.publish(set("shop.gifts", "true").set("shop.max-days", "2"));
        start(Shop.class, location).close();
        String good = Files.readString(file, StandardCharsets.ISO_8859_1);

        prices.publish(set("shop.max-days", "many").force());
        prices.publish(set("logging.level.shop", "loud").force());
        try (ConfigurableApplicationContext shop = start(Shop.class, location)) {
            assertThat(shop.getBean(Settings.class).maxDays()).isEqualTo(2);
        }
        prices.publish(set("shop.gifts", "false").remove("logging.level.shop").force());

        assertThatThrownBy(() -> start(Shop.class, location)).hasMessageContaining("Roll back the invalid revision");
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).isEqualTo(good);
        assertThat(directory).isDirectoryNotContaining("glob:**.start");
    }

    @Test
    void dataSourceLoadsTheImportOnEachDay(@TempDir Path directory) throws InterruptedException {
        String location = IMPORT + "&last-good-file=" + directory.resolve("prices");
        Class<?> shop = ImportDifferentialTest.WithDatabase.class;
        try (PostgresServer server = PostgresServer.start()) {
            String url = "--spring.datasource.url=" + server.jdbcUrl();
            try (ConfigurableApplicationContext first = start(shop, location, "--quorate.uri=", url)) {
                prices = first.getBean(Quorate.class).configPublisher("prices");
                assertRefused(set("spring.datasource.hikari.schema", "x"), "before Quorate connects");
                apply(set("shop.gifts", "true"));
            }
            try (ConfigurableApplicationContext second = start(shop, location, "--quorate.uri=", url)) {
                assertThat(second.containsBean("gifts")).isTrue();
                second.getBean(Quorate.class)
                        .configPublisher("pool")
                        .publish(set("spring.datasource.hikari.maximum-pool-size", "7"));
            }
            assertThatThrownBy(() -> start(shop, "quorate:pool?allow=spring.datasource", "--quorate.uri=", url))
                    .hasMessageContaining("its own connection with quorate.uri");
            start(shop, "quorate:pool?allow=spring.datasource", "--quorate.uri=" + server.uri(), url)
                    .close();
            // This setting is for Druid. The data source is Hikari's, so it connects although the server has no TLS.
            String tls = "--spring.datasource.druid.connection-properties=sslmode=require;sslpassword=hunter2";
            assertThatThrownBy(() -> start(shop, IMPORT, "--quorate.uri=", url, tls))
                    .hasMessageContainingAll("spring.datasource.druid.connection-properties", "Set quorate.uri")
                    .hasMessageNotContaining("hunter2");
            start(shop, IMPORT, "--quorate.uri=" + server.uri(), url, tls).close();
            assertThatThrownBy(() -> start(shop, location, "--quorate.uri=", url, "--quorate.unknown=1"))
                    .hasMessageContaining("quorate.unknown");
            assertThat(server.query("select count(*) from quorate.sessions")).isEqualTo("0");

            server.stop();
            try (ConfigurableApplicationContext third =
                    start(shop, location, "--quorate.uri=", url, "--quorate.start=lazily")) {
                assertThat(third.containsBean("gifts")).isTrue();
            }
        }
    }
}
