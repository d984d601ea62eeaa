package io.quorate.embedded.directories;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.ClusterRecovery;
import io.quorate.embedded.internal.log.LogTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Does to a member's directory what a message about a missing or damaged file advises. The operator has no backup. */
final class FileAdvice {

    enum Damage {
        EMPTY_ENSEMBLE,
        EMPTY_IDENTITY,
        EMPTY_GENERATION,
        MISSING_ENSEMBLE,
        MISSING_IDENTITY,

        /** The operator has moved only {@code member-N} to a new disk. */
        ONLY_THE_LOG_IS_MOVED,

        /** The same, but the operator has also moved the file {@code ensemble}. */
        LOG_AND_ENSEMBLE_ARE_MOVED;

        void applyTo(Path directory, int id) throws IOException {
            switch (this) {
                case EMPTY_ENSEMBLE -> Files.writeString(directory.resolve("ensemble"), "");
                case EMPTY_IDENTITY -> Files.writeString(directory.resolve("identity"), "");
                case EMPTY_GENERATION -> Files.writeString(directory.resolve("generation"), "");
                case MISSING_ENSEMBLE -> Files.delete(directory.resolve("ensemble"));
                case MISSING_IDENTITY -> Files.deleteIfExists(directory.resolve("identity"));
                case ONLY_THE_LOG_IS_MOVED -> keepOnly(directory, List.of("member-" + id));
                case LOG_AND_ENSEMBLE_ARE_MOVED -> keepOnly(directory, List.of("member-" + id, "ensemble"));
            }
        }
    }

    private static final Pattern DAMAGED = Pattern.compile("the file (\\w+) in .* is damaged; copy that of another");
    private static final Pattern LOG_CHECK = Pattern.compile("quorate log check (\\S+) prints the cluster id");
    private static final Pattern CLUSTER_ID = Pattern.compile("cluster ([-0-9a-f]{36})");

    private final Path directory;
    private final Optional<Path> other;
    private final String membersAtFirstStart;

    /** Call it before the damage. The second path is the directory of another member, if there is one. */
    FileAdvice(Path directory, Optional<Path> other) throws IOException {
        this.directory = directory;
        this.other = other;
        this.membersAtFirstStart =
                Files.readString(directory.resolve("ensemble")).trim().split(" ", -1)[2];
    }

    void follow(String message) throws IOException {
        Matcher damaged = DAMAGED.matcher(message);
        Matcher logCheck = LOG_CHECK.matcher(message);
        if (damaged.find()) {
            replace(damaged.group(1), message);
        } else if (logCheck.find()) {
            String line = "1 " + clusterIdIn(Path.of(logCheck.group(1))) + " " + membersAtFirstStart;
            Files.writeString(directory.resolve("ensemble"), line);
            assertThat(message).contains("also needs the files identity and generation of another member");
            copy("identity");
            copy("generation");
        } else if (message.contains("copy that file from another member")) {
            copy("identity");
        } else {
            assertThat(message).as("the way out").contains("Move the directory away");
            assertThat(other).as("another copy of the data").isPresent();
            keepOnly(directory, List.of());
        }
    }

    private void replace(String file, String message) throws IOException {
        Files.delete(directory.resolve(file));
        if (other.isPresent()) {
            copy(file);
            return;
        }
        assertThat(message).contains("If no other member has data, delete this file");
        if (message.contains("quorate recover")) {
            recover(directory);
        }
    }

    /** Recovers a directory. Its identity is missing only if an earlier repair found no member to copy it from. */
    static void recover(Path directory) {
        try (ClusterRecovery recovery = ClusterRecovery.open(directory)) {
            if (Files.exists(directory.resolve("identity"))) {
                recovery.complete();
            } else {
                assertThatThrownBy(recovery::complete).hasMessageContaining("MISSING_IDENTITY");
                recovery.complete(ClusterRecovery.Risk.MISSING_IDENTITY);
            }
        }
    }

    private void copy(String file) throws IOException {
        Optional<Path> source = other.map(each -> each.resolve(file)).filter(Files::exists);
        if (source.isPresent()) {
            Files.copy(source.get(), directory.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static String clusterIdIn(Path member) {
        List<String> lines = new ArrayList<>();
        new LogTool(lines::add, lines::add, () -> 0).run(LogTool.Verb.CHECK, member);
        Matcher id = CLUSTER_ID.matcher(lines.toString());
        assertThat(id.find()).as("a cluster id in %s", lines).isTrue();
        return id.group(1);
    }

    private static void keepOnly(Path directory, List<String> names) throws IOException {
        Path old = Files.createTempDirectory(directory.getParent(), "old").resolve("data");
        Files.move(directory, old);
        Files.createDirectory(directory);
        for (String name : names) {
            Files.move(old.resolve(name), directory.resolve(name));
        }
    }
}
