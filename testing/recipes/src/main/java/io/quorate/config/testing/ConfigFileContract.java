package io.quorate.config.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.DefaultValue;
import io.quorate.spi.testing.FaultKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Contract of the last good file and the override file. Part of {@link ConfigContract}. */
abstract class ConfigFileContract extends ConfigRolloutContract {

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void startWithoutTheBackendUsesTheLastGoodFileAndSaysSo() throws IOException {
        fixture().require(FaultKind.STOP_SERVICE);
        Path file = directory.resolve("orders.last-good");
        Quorate writer = open("writer");
        publish(writer, limits(1, 5));
        ConfigSnapshot<Limits> kept = first(limitsWatcher().lastGoodFile(file).start(writer));
        eventually(() -> Files.exists(file), "the file is written");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        await(writer.closeAsync());

        fixture().stopService();
        ConfigWatcher<Limits> watcher = limitsWatcher().lastGoodFile(file).start(openLazily("late"));
        List<ConfigSnapshot.Origin> origins = new CopyOnWriteArrayList<>();
        watcher.onChange(change -> origins.add(change.after().origin()));
        ConfigSnapshot<Limits> fromFile = first(watcher);

        assertThat(fromFile.value()).isEqualTo(kept.value());
        assertThat(fromFile.revision()).isEqualTo(kept.revision());
        assertThat(fromFile.origin()).isEqualTo(ConfigSnapshot.Origin.LAST_GOOD_FILE);
        assertThat(watcher.isConnected()).isFalse();
        fixture().startService();
        eventually(
                () -> watcher.current().origin() == ConfigSnapshot.Origin.BACKEND,
                "the backend confirms what the file says");
        publish(open("b"), limits(1, 6));
        eventually(() -> watcher.current().value().max() == 6, "the watcher follows the backend");
        eventually(() -> origins.size() == 2, "each change arrives once");
        assertThat(origins).containsExactly(ConfigSnapshot.Origin.LAST_GOOD_FILE, ConfigSnapshot.Origin.BACKEND);
    }

    @Test
    void lastGoodFileThatIsTornOrAlteredIsRefusedWithItsReason() throws IOException {
        fixture().require(FaultKind.STOP_SERVICE);
        Path file = directory.resolve("orders.last-good");
        Quorate writer = open("writer");
        publish(writer, limits(1, 5));
        first(limitsWatcher().lastGoodFile(file).start(writer));
        eventually(() -> Files.exists(file), "the file is written");
        await(writer.closeAsync());
        byte[] whole = Files.readAllBytes(file);
        fixture().stopService();

        Files.write(file, Arrays.copyOf(whole, whole.length - 7));
        assertThat(refusalOf(file, NAME)).contains("checksum").contains("Delete the file");
        Files.write(file, new byte[5]);
        assertThat(refusalOf(file, NAME)).contains("torn");
        byte[] altered = whole.clone();
        altered[whole.length / 2] ^= 1;
        Files.write(file, altered);
        assertThat(refusalOf(file, NAME)).contains("was changed");
        Files.write(file, whole);
        assertThat(refusalOf(file, "shop/payments")).contains("belongs to configuration 'shop/orders'");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThat(refusalOf(file, NAME)).contains("other users may write it");
        fixture().startService();
    }

    @Test
    void lastGoodFileKeepsWhatIsGoodWhenABadOneIsPublished() {
        fixture().require(FaultKind.STOP_SERVICE);
        Path file = directory.resolve("orders.last-good");
        Quorate writer = open("writer");
        publish(writer, limits(1, 5));
        ConfigWatcher<Limits> watcher = limitsWatcher().lastGoodFile(file).start(writer);
        first(watcher);
        publish(writer, limits(9, 5).force());
        eventually(() -> watcher.rejection().isPresent(), "it is refused");
        await(writer.closeAsync());

        fixture().stopService();
        ConfigSnapshot<Limits> fromFile =
                first(limitsWatcher().lastGoodFile(file).start(openLazily("late")));

        assertThat(fromFile.value().min()).isEqualTo(1);
        fixture().startService();
    }

    /** Replaces a file in one step, so that the watcher never reads half of it. */
    private void replace(Path file, String text) throws IOException {
        Path written = Files.writeString(directory.resolve("written"), text);
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void overrideFileOverridesSingleKeysWhileItExists() throws IOException {
        Path file = directory.resolve("override.properties");
        Quorate a = open("a");
        publish(a, limits(1, 5));
        ConfigWatcher<Limits> watcher = limitsWatcher()
                .overrideFile(file)
                .overridePollInterval(Duration.ofMillis(50))
                .start(a);
        first(watcher);

        replace(file, "max = 8\n");
        eventually(() -> watcher.current().value().max() == 8, "the override is in force");
        assertThat(watcher.current().origin()).isEqualTo(ConfigSnapshot.Origin.OVERRIDE_FILE);
        assertThat(watcher.current().overriddenKeys()).containsExactly("max");
        publish(a, limits(2, 5));
        eventually(() -> watcher.current().value().min() == 2, "the other keys follow the backend");
        assertThat(watcher.current().value().max()).isEqualTo(8);
        replace(file, "max = eight\n");
        eventually(() -> watcher.rejection().isPresent(), "a bad override is refused");
        assertThat(watcher.current().value().max()).isEqualTo(8);
        Files.delete(file);
        eventually(() -> watcher.current().value().max() == 5, "without the file the backend counts");
        assertThat(watcher.current().origin()).isEqualTo(ConfigSnapshot.Origin.BACKEND);
        assertThat(watcher.rejection()).isEmpty();
    }

    @Test
    void overrideInAnotherSpellingWinsToo() throws IOException {
        record Wait(@DefaultValue("1s") Duration maxWait, Map<String, Integer> hosts) {}

        Path file = directory.resolve("override.properties");
        Quorate a = open("a");
        publish(a, ConfigUpdate.create().set("maxWait", "2s").set("hosts/a-b", "1"));
        ConfigWatcher<Wait> watcher = ConfigWatcher.builder(NAME, Wait.class)
                .overrideFile(file)
                .overridePollInterval(Duration.ofMillis(50))
                .start(a);
        first(watcher);

        replace(file, "max-wait = 3s\nhosts.aB = 2\n");
        eventually(() -> watcher.current().value().maxWait().toSeconds() == 3, "the override is in force");
        assertThat(watcher.current().value().hosts()).isEqualTo(Map.of("a-b", 1, "aB", 2));
        assertThat(watcher.current().overriddenKeys()).containsExactlyInAnyOrder("maxWait", "hosts/aB");
        replace(file, "max-wait = 4s\nmaxWait = 5s\n");
        eventually(() -> watcher.rejection().isPresent(), "two spellings are refused");
        assertThat(watcher.rejection().orElseThrow().reasons())
                .containsExactly("maxWait: occurs twice, as 'max-wait' and as 'maxWait'; remove one");
        replace(file, "maxWait = 4s\nmaxWait = 5s\n");
        eventually(
                () -> watcher.rejection().stream()
                        .anyMatch(it -> it.reasons().get(0).contains("maxWait is there twice")),
                "two equal keys are refused");
        assertThat(watcher.current().value().maxWait()).hasSeconds(3);
    }

    @Test
    void overrideFileAloneIsEnoughWithoutTheBackend() throws IOException {
        fixture().require(FaultKind.STOP_SERVICE);
        Path file = directory.resolve("override.properties");
        Files.writeString(file, "min=3\nmax=4\n");
        fixture().stopService();

        ConfigSnapshot<Limits> snapshot =
                first(limitsWatcher().overrideFile(file).start(openLazily("late")));

        assertThat(snapshot.value().min()).isEqualTo(3);
        assertThat(snapshot.origin()).isEqualTo(ConfigSnapshot.Origin.OVERRIDE_FILE);
        fixture().startService();
    }

    private String refusalOf(Path file, String name) {
        ConfigWatcher<Limits> watcher = limitsWatcher(name)
                .lastGoodFile(file)
                .fallbackDelay(Duration.ofMillis(100))
                .start(openLazily("late"));
        eventually(() -> watcher.rejection().isPresent(), "the file is refused");
        assertThat(watcher.latest()).isEmpty();
        ConfigWatcher.Rejection rejection = watcher.rejection().orElseThrow();
        assertThat(rejection.origin()).isEqualTo(ConfigSnapshot.Origin.LAST_GOOD_FILE);
        watcher.close();
        return rejection.reasons().get(0);
    }
}
