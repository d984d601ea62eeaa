package io.quorate.embedded.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.log.LogTool.Outcome;
import io.quorate.embedded.internal.log.LogTool.Verb;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.Sectors;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogToolTest {
    @TempDir
    private Path parent;

    private Path directory = Path.of("");
    private final List<String> output = new ArrayList<>();

    @BeforeEach
    void aStoppedSingleMember() throws IOException {
        directory = parent.resolve("member-1");
        StoppedMember.create(directory);
    }

    private MemberStorage open() throws IOException {
        return StoppedMember.open(directory);
    }

    private Outcome run(Verb verb, Path path) {
        output.clear();
        return new LogTool(output::add, output::add, () -> 500).run(verb, path);
    }

    private String output() {
        return String.join("\n", output);
    }

    private void damage(String name, int offset) throws IOException {
        Path file = directory.resolve(name);
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }

    private Map<Path, FileTime> times() throws IOException {
        Map<Path, FileTime> times = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                times.put(file, Files.getLastModifiedTime(file));
            }
        }
        return times;
    }

    @Test
    void checkAndDumpOfAnIntactDirectoryChangeNothing() throws IOException {
        Map<Path, FileTime> before = times();
        assertThat(run(Verb.CHECK, directory)).isEqualTo(Outcome.OK);
        assertThat(output()).contains("records 1 to 60", "snapshot at (1,20)", "OK");
        assertThat(run(Verb.DUMP, directory)).isEqualTo(Outcome.OK);
        assertThat(output()).contains("(1,1) TXN 200 bytes", "(1,60) TXN 200 bytes");
        assertThat(times()).isEqualTo(before);
    }

    @Test
    void salvageOfAnIntactDirectoryLeavesTheMemberItsVote() throws IOException {
        assertThat(run(Verb.SALVAGE, directory)).isEqualTo(Outcome.OK);

        assertThat(output()).contains("nothing was changed");
        MemberStorage member = open();
        assertThat(member.meta().votingStatus()).isEqualTo(VotingStatus.VOTER);
        member.close();
    }

    @Test
    void damageIsLocatedAndTheRecordsBeforeItAreSalvaged() throws IOException {
        damage(Names.segment(1), 700 + LogRecordCodec.sizeOf(200));
        assertThat(run(Verb.CHECK, directory)).isEqualTo(Outcome.DAMAGED);
        assertThat(output()).contains("DAMAGED", Names.segment(1), "at byte 768, record 2");
        Map<Path, FileTime> before = times();
        assertThat(run(Verb.DUMP, directory)).isEqualTo(Outcome.DAMAGED);
        assertThat(times()).isEqualTo(before);

        assertThat(run(Verb.SALVAGE, directory)).isEqualTo(Outcome.OK);
        assertThat(output()).contains("kept the snapshot at record 20", "incarnation 500");
        assertThat(run(Verb.CHECK, directory)).isEqualTo(Outcome.OK);
        MemberStorage salvaged = open();
        assertThat(salvaged.mayVote()).as("as a single member").isTrue();
        assertThat(salvaged.meta().votingStatus()).isEqualTo(VotingStatus.SALVAGED);
        assertThat(salvaged.newestSnapshot()).map(SnapshotInfo::lastIndex).contains(20L);
        StoppedMember.write(salvaged, 2, 3, 10);
        salvaged.close();
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).anyMatch(file -> file.getFileName().toString().startsWith("aside-100-seg-"));
        }
    }

    /** The snapshot replaces the damaged record, and its hash proves those after it. */
    @Test
    void salvageKeepsTheRecordsAfterTheSnapshotThoughOneBeforeItIsDamaged() throws IOException {
        String holder;
        try (Stream<Path> files = Files.list(directory)) {
            holder = files.map(file -> file.getFileName().toString())
                    .filter(name -> Names.isSegment(name) && Names.indexIn(name) < 20)
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
        damage(holder, Sectors.SIZE + 60);
        assertThat(run(Verb.SALVAGE, directory)).isEqualTo(Outcome.OK);
        assertThat(output()).contains("kept the snapshot at record 20 and 40 records after it, up to record 60");
        MemberStorage salvaged = open();
        assertThat(salvaged.log().durable().index()).isEqualTo(60);
        salvaged.close();
    }

    @Test
    void salvageKeepsTheFirstRecordsIfThereIsNoSnapshot() throws IOException {
        Files.delete(directory.resolve(Names.snapshot(20)));
        damage(Names.META_A, 70);
        damage(Names.META_B, 70);
        String last;
        try (Stream<Path> files = Files.list(directory)) {
            last = files.map(file -> file.getFileName().toString())
                    .filter(Names::isSegment)
                    .sorted()
                    .reduce((a, b) -> b)
                    .orElseThrow();
        }
        damage(last, 700);
        assertThat(run(Verb.SALVAGE, directory)).isEqualTo(Outcome.OK);
        MemberStorage salvaged = open();
        assertThat(salvaged.log().durable().index()).isEqualTo(Names.indexIn(last) - 1);
        assertThat(salvaged.meta().acceptedEpoch()).isEqualTo(1);
        salvaged.close();
    }

    @Test
    void aDirectoryInUseIsRefused() throws IOException {
        MemberStorage running = open();
        assertThat(run(Verb.CHECK, directory)).isEqualTo(Outcome.UNAVAILABLE);
        assertThat(run(Verb.SALVAGE, directory)).isEqualTo(Outcome.UNAVAILABLE);
        assertThat(output()).contains("is in use by this process");
        running.close();
    }
}
