package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.spi.Backend;
import io.quorate.spring.internal.imports.ForeignPlaceholdersTest.Shop;
import io.quorate.support.Gate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.support.GenericApplicationContext;

/**
 * Starts on data that an earlier release has written. Revision 1 has {@code banner=old}. Revision 2 and the last good
 * file have <code>banner=${db.password}</code>, which that release has accepted.
 */
@Gate
final class StoredPlaceholderTest {

    private static final Path FROZEN = Path.of("src/test/resources/frozen/5a4cd0937");
    private static final String IMPORT = "quorate:prices?prefix=shop";
    private static final String PASSWORD = "hunter2";

    /** The import connects before any bean exists. */
    @Nested
    final class WithAUri extends EarlyImportFixture {

        @Test
        void optionalImportFailsUnlessItHasTheOption() throws IOException {
            storeFrozenRevisions(operator);

            assertStartupFails(this, "optional:" + IMPORT);
            assertThat(banner(this, IMPORT + "&placeholders=true")).isEqualTo(PASSWORD);
        }
    }

    @Nested
    final class WithABackendBean extends ImportFixture {

        private final EmbeddedEnsemble neverStarted = EmbeddedEnsemble.inMemory(1);
        private final AtomicBoolean isDown = new AtomicBoolean();

        private Path file;
        private String withFile;

        @BeforeEach
        void restoreFrozenData(@TempDir Path directory) throws IOException {
            storeFrozenRevisions(operator);
            file = Files.copy(FROZEN.resolve("last-good.bin"), directory.resolve("prices"));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            withFile = IMPORT + "&last-good-file=" + file;
        }

        @AfterEach
        void closeUnusedEnsemble() {
            neverStarted.close();
        }

        @Override
        SpringApplicationBuilder withBackend(SpringApplicationBuilder application) {
            return isDown.get()
                    ? application
                            .properties("quorate.start=lazily")
                            .initializers(beans -> ((GenericApplicationContext) beans)
                                    .registerBean(Backend.class, neverStarted::backend))
                    : super.withBackend(application);
        }

        @ParameterizedTest
        @ValueSource(strings = {"", "optional:"})
        void startupFailsAndLeavesTheFileAlone(String optional) {
            assertStartupFails(this, optional + withFile);

            assertThat(file).hasSameBinaryContentAs(FROZEN.resolve("last-good.bin"));
        }

        @Test
        void fileFailsTheStartupDuringAnOutageUnlessTheImportHasTheOption() {
            isDown.set(true);

            // The watcher reads the file after 2 seconds.
            assertStartupFails(this, "optional:" + withFile, "5s");
            assertThat(banner(this, withFile + "&placeholders=true")).isEqualTo(PASSWORD);
        }

        @Test
        void searchBelowAnInvalidRevisionEndsAtThePlaceholder() throws InterruptedException {
            prices.publish(set("banner", "#{1}"));

            assertStartupFails(this, "optional:" + IMPORT);
        }

        @Test
        void revisionWithoutThePlaceholderIsAWayOut() throws InterruptedException {
            prices.publish(set("banner", "new"));

            assertThat(banner(this, withFile)).isEqualTo("new");
        }
    }

    private static void storeFrozenRevisions(Quorate quorate) throws IOException {
        Commit.Builder commit = Commit.builder();
        for (String line : Files.readAllLines(FROZEN.resolve("entries.txt"))) {
            String[] entry = line.split(" ", 2);
            commit.create(Key.of(entry[0]), Bytes.of(Base64.getDecoder().decode(entry[1])));
        }
        quorate.context().call(session -> session.commit(commit.build())).join();
    }

    private static String banner(ImportFixture fixture, String imports) {
        return fixture.start(Shop.class, imports, "--db.password=" + PASSWORD).getBean(Shop.class).banner;
    }

    private static void assertStartupFails(ImportFixture fixture, String imports) {
        assertStartupFails(fixture, imports, "2s");
    }

    private static void assertStartupFails(ImportFixture fixture, String imports, String timeout) {
        String[] arguments = {"--db.password=" + PASSWORD, "--quorate.operation-timeout=" + timeout};
        assertThatThrownBy(() -> fixture.start(Shop.class, imports, arguments))
                .hasMessageContainingAll("shop.banner", "Add placeholders=true")
                .hasMessageNotContaining(PASSWORD);
    }
}
