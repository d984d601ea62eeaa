package io.quorate.spring.internal.imports;

import static io.quorate.spring.internal.imports.EarlyImportFixture.KEY;
import static io.quorate.spring.internal.imports.EarlyImportFixture.cipher;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.ConfigUpdate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Decrypting is slow with an RSA key, so a change does not decrypt the application's own values again. */
@ExtendWith(OutputCaptureExtension.class)
final class CiphersTest extends ImportFixture {

    /** Spring Cloud logs this for each value that it decrypts. */
    private static final String DECRYPTION = "Decrypted: key=db.";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    static class Shop {}

    @Test
    void changeDecryptsNoValueThatItDoesNotConcern(CapturedOutput log) throws IOException, InterruptedException {
        Environment environment = startShop().getEnvironment();
        int atStartup = StringUtils.countOccurrencesOf(log.getAll(), DECRYPTION);
        assertThat(atStartup).isPositive();

        apply(set("shop.name", "a"));
        apply(set("shop.pin", cipher("imported")));
        assertThat(environment.getProperty("shop.pin")).isEqualTo("imported");
        apply(ConfigUpdate.create().remove("shop.pin"));

        assertThat(StringUtils.countOccurrencesOf(log.getAll(), DECRYPTION) - atStartup)
                .isZero();
        assertThat(environment.getProperty("shop.pin")).isEqualTo("own");
        assertThat(environment.getProperty("db.password")).isEqualTo("first");
    }

    @Test
    void changedFileIsDecryptedAgain() throws IOException, InterruptedException {
        ConfigurableApplicationContext shop = startShop();
        writeFile("second");

        shop.getBean(ContextRefresher.class).refresh();
        apply(set("shop.name", "a"));

        assertThat(shop.getEnvironment().getProperty("db.password")).isEqualTo("second");
    }

    private ConfigurableApplicationContext startShop() throws IOException {
        return start(Shop.class, "file:" + writeFile("first") + ",quorate:prices?allow=shop", "--encrypt.key=" + KEY);
    }

    private Path writeFile(String password) throws IOException {
        return Files.write(
                directory.resolve("own.properties"),
                List.of("db.password=" + cipher(password), "db.keys[0]=" + cipher("key"), "shop.pin=" + cipher("own")));
    }
}
