package io.quorate.embedded.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.internal.log.LogTool.Outcome;
import io.quorate.embedded.internal.log.LogTool.Verb;
import io.quorate.embedded.internal.log.disk.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tool on directories that do not belong to one member. */
class LogToolDirectoriesTest {

    @TempDir
    private Path parent;

    private Path ensemble = Path.of("");
    private final List<String> output = new ArrayList<>();

    @BeforeEach
    void createStoppedEnsemble() {
        ensemble = parent.resolve("ensemble-of-three");
        EmbeddedEnsemble.durable(ensemble, 3).start().close();
    }

    private Outcome run(Verb verb, Path path) {
        output.clear();
        return new LogTool(output::add, output::add, () -> 500).run(verb, path);
    }

    private String output() {
        return String.join("\n", output);
    }

    private Map<String, String> tree() throws IOException {
        Map<String, String> tree = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(parent)) {
            for (Path path : paths.toList()) {
                tree.put(path.toString(), String.valueOf(Files.getLastModifiedTime(path)));
            }
        }
        return tree;
    }

    private void assertRefusedUnchanged(Path directory, String reason) throws IOException {
        Map<String, String> before = tree();
        for (Verb verb : Verb.values()) {
            assertThat(run(verb, directory)).as("%s: %s", verb, output()).isEqualTo(Outcome.UNAVAILABLE);
            assertThat(output()).contains(directory.toString(), reason).doesNotContain("OK", "chmod");
        }
        assertThat(tree()).isEqualTo(before);
    }

    private void flipMeta(int member) throws IOException {
        for (String slot : List.of(Names.META_A, Names.META_B)) {
            Path file = ensemble.resolve("member-" + member).resolve(slot);
            byte[] bytes = Files.readAllBytes(file);
            bytes[40] ^= 1;
            Files.write(file, bytes);
        }
    }

    @Test
    void directoryOfAWholeEnsembleIsOk() throws IOException {
        Map<String, String> before = tree();
        for (Verb verb : List.of(Verb.CHECK, Verb.DUMP)) {
            assertThat(run(verb, ensemble)).as(output()).isEqualTo(Outcome.OK);
            assertThat(output()).contains("member 1,", "member 2,", "member 3,");
        }
        assertThat(tree()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void damageOfAnyMemberBelowIsReported(int member) throws IOException {
        flipMeta(member);
        for (Verb verb : List.of(Verb.CHECK, Verb.DUMP)) {
            assertThat(run(verb, ensemble)).as(output()).isEqualTo(Outcome.DAMAGED);
            assertThat(output()).contains("DAMAGED", "member-" + member);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lostDataOfAMemberBelowIsReported(boolean directoryRemains) throws IOException {
        Path lost = ensemble.resolve("member-2");
        try (Stream<Path> paths = Files.walk(lost)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                if (!directoryRemains || !path.equals(lost)) {
                    Files.delete(path);
                }
            }
        }
        assertThat(run(Verb.CHECK, ensemble)).isEqualTo(Outcome.DAMAGED);
        assertThat(output()).contains("member-2", "lost");
    }

    @Test
    void missingEnsembleFileIsReported() throws IOException {
        Files.delete(ensemble.resolve("ensemble"));
        assertThat(run(Verb.CHECK, ensemble)).isEqualTo(Outcome.DAMAGED);
        assertThat(output()).contains("the file ensemble is missing");
    }

    @Test
    void ensembleInUseIsNotReportedAsWhole() {
        try (EmbeddedEnsemble running = EmbeddedEnsemble.durable(ensemble, 3).start()) {
            assertThat(running.leader()).isPresent();
            assertThat(run(Verb.CHECK, ensemble)).isEqualTo(Outcome.UNAVAILABLE);
            assertThat(output()).contains("in use");
        }
    }

    /** Salvaging loses records, so the operator must name the member. */
    @Test
    void salvageOfAnEnsembleAsksForTheMember() throws IOException {
        flipMeta(2);
        Map<String, String> before = tree();
        assertThat(run(Verb.SALVAGE, ensemble)).isEqualTo(Outcome.UNAVAILABLE);
        assertThat(output()).contains("salvage " + ensemble.resolve("member-1"));
        assertThat(tree()).isEqualTo(before);
    }

    @Test
    void directoryOfAnotherProgramIsRefused() throws IOException {
        assertRefusedUnchanged(parent, "contains no data of Quorate");
        Path foreign = Files.createDirectory(parent.resolve("foreign"));
        Files.writeString(foreign.resolve("passwd"), "root");
        assertRefusedUnchanged(foreign, "contains no data of Quorate");
        Path hidden = Files.createDirectory(parent.resolve("hidden"));
        Files.writeString(hidden.resolve(".profile"), "");
        assertRefusedUnchanged(hidden, "contains no data of Quorate");
    }

    /** The mount point of a disk that is not mounted is an empty directory. */
    @Test
    void emptyDirectoryIsRefused() throws IOException {
        assertRefusedUnchanged(Files.createDirectory(parent.resolve("empty")), "is empty");
        Path mounted = Files.createDirectory(parent.resolve("mounted"));
        Files.createDirectory(mounted.resolve("lost+found"));
        assertRefusedUnchanged(mounted, "is empty");
    }

    @Test
    void missingDirectoryIsRefusedAndNotCreated() throws IOException {
        assertRefusedUnchanged(parent.resolve("absent"), "does not exist");
        assertRefusedUnchanged(ensemble.resolve("member-4"), "does not exist");
    }

    @Test
    void fileIsRefused() throws IOException {
        assertRefusedUnchanged(ensemble.resolve("ensemble"), "is not a directory");
        assertRefusedUnchanged(ensemble.resolve("member-1").resolve(Names.META_A), "is not a directory");
    }
}
