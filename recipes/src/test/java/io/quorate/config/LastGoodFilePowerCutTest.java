package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The power fails at each step of writing the last good file. The next start finds the old file or the new one,
 * complete.
 */
final class LastGoodFilePowerCutTest {

    private static final int SEEDS = 20;
    private static final int MORE_STEPS_THAN_A_WRITE_HAS = 40;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void cutDuringTheFirstWriteLeavesNothingOrAll() throws IOException {
        for (long seed = 0; seed < SEEDS; seed++) {
            for (int steps = 0; steps < MORE_STEPS_THAN_A_WRITE_HAS; steps++) {
                PowerCutDisk disk = new PowerCutDisk(new SplittableRandom(seed));
                boolean written = isWritten(disk, content(1), steps);

                Optional<ConfigPublisher.Content> found = restart(disk, "first-" + seed + "-" + steps);
                assertThat(found).as("seed %d, step %d", seed, steps).isIn(Optional.empty(), Optional.of(content(1)));
                assertThat(found.isPresent() || !written)
                        .as("a write that returned is durable; seed %d", seed)
                        .isTrue();
            }
        }
    }

    @Test
    void cutDuringALaterWriteLeavesTheOldFileOrTheNewOne() throws IOException {
        for (long seed = 0; seed < SEEDS; seed++) {
            for (int steps = 0; steps < MORE_STEPS_THAN_A_WRITE_HAS; steps++) {
                PowerCutDisk disk = new PowerCutDisk(new SplittableRandom(seed));
                new LastGoodConfig(disk.path("shop"), "shop", "staging").write(content(1));
                boolean written = isWritten(disk, content(2), steps);

                Optional<ConfigPublisher.Content> found = restart(disk, "later-" + seed + "-" + steps);
                assertThat(found)
                        .as("seed %d, step %d", seed, steps)
                        .isIn(
                                written
                                        ? Stream.of(content(2))
                                                .map(Optional::of)
                                                .toList()
                                        : Stream.of(content(1), content(2))
                                                .map(Optional::of)
                                                .toList());
            }
        }
    }

    /** Returns whether the write came to its end before the cut. */
    private static boolean isWritten(PowerCutDisk disk, ConfigPublisher.Content content, int steps) throws IOException {
        disk.cutAfter(steps);
        try {
            new LastGoodConfig(disk.path("shop"), "shop", "staging").write(content);
            return true;
        } catch (PowerCutDisk.PowerCut e) {
            return false;
        }
    }

    /** Reads the file after a restart, and checks that the next write leaves no other file. */
    private Optional<ConfigPublisher.Content> restart(PowerCutDisk disk, String run) throws IOException {
        Path restarted = Files.createDirectory(directory.resolve(run));
        disk.restartIn(restarted);
        LastGoodConfig file = new LastGoodConfig(restarted.resolve("shop"), "shop", "staging");
        Optional<ConfigPublisher.Content> found = file.read();
        file.write(content(3));
        assertThat(file.read()).contains(content(3));
        try (Stream<Path> files = Files.list(restarted)) {
            assertThat(files).as("%s", run).containsExactly(restarted.resolve("shop"));
        }
        return found;
    }

    private static ConfigPublisher.Content content(int number) {
        return new ConfigPublisher.Content(number, ConfigEntries.ofText(Map.of("max", "x".repeat(number) + number)));
    }
}
