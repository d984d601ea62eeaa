package io.quorate.embedded.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.PowerCut;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.zab.LogPoint;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A salvage keeps the longest history that the files prove. */
final class SalvageTest {

    private final SimulatedDisk disk = new SimulatedDisk();
    private final MemberStorage storage = Given.open(disk);
    private final LogPoint end = Given.write(storage, 1, 30, 460);

    private static List<String> segments(SimulatedDisk of) {
        return of.list().stream().filter(Names::isSegment).toList();
    }

    /** Salvages with a clock that is behind, and starts after a power cut. */
    private static MemberStorage salvage(SimulatedDisk damaged) throws IOException {
        new Salvage(damaged, Given.SMALL).run(() -> 1);
        return MemberStorage.open(damaged.afterPowerCut(0), Given.singleMember());
    }

    @Test
    void salvageKeepsThePromiseAndCountsAsANewDisk() throws IOException {
        storage.accept(Given.promise(9));
        List<String> before = segments(disk);

        MemberStorage salvaged = salvage(disk);

        assertThat(salvaged.promise()).isEqualTo(Given.promise(9));
        assertThat(salvaged.meta().identity().incarnation()).isEqualTo(101);
        assertThat(segments(disk)).isEqualTo(before);
        assertThat(disk.content(Names.META_A)).isEqualTo(disk.content(Names.META_B));
        assertThat(Given.open(disk.afterProcessDeath()).mayVote())
                .as("in a cluster")
                .isFalse();
    }

    @Test
    void segmentThatEndsAtTheSnapshotIsNotNeeded() throws IOException {
        Given.takeSnapshot(storage, Names.indexIn(segments(disk).get(1)) - 1);
        disk.flip(Names.segment(1), 45, 1);

        assertThat(salvage(disk).log().end()).isEqualTo(end);
    }

    @Test
    void newestSnapshotIsKeptIfAllReachEquallyFar() throws IOException {
        Given.takeSnapshot(storage, 10);
        Given.takeSnapshot(storage, 20);

        assertThat(salvage(disk).log().firstIndex()).isEqualTo(21);
    }

    @Test
    void snapshotIsKeptWithoutTheRecordsOfAnotherHistory() throws IOException {
        SimulatedDisk other = new SimulatedDisk();
        MemberStorage later = Given.open(other);
        LogPoint received = Given.write(later, 2, 10, 5);
        Given.takeSnapshot(later, 10);
        disk.put(Names.snapshot(10), other.content(Names.snapshot(10)));
        disk.lose(Names.segment(1));

        assertThat(salvage(disk).log().end()).isEqualTo(received);
    }

    @Test
    void snapshotIsKeptIfTheLogEndsBeforeIt() throws IOException {
        Given.takeSnapshot(storage, 30);
        segments(disk).stream().skip(1).forEach(disk::lose);

        assertThat(salvage(disk).log().end()).isEqualTo(end);
    }

    @Test
    void salvageIgnoresTheFilesOfAnEarlierAttempt() throws IOException {
        disk.put(Names.STAGED + Names.segment(99), new byte[10]);

        assertThat(salvage(disk).log().end()).isEqualTo(end);
    }

    @Test
    void interruptedSalvageCanBeRepeated() throws IOException {
        // The old files are already set aside.
        disk.failForceWhen(() -> disk.list().contains(Names.MOVING_IN));
        assertThatThrownBy(() -> salvage(disk)).isInstanceOf(IOException.class);

        assertThat(salvage(disk.afterProcessDeath()).log().end()).isEqualTo(end);
    }

    /** With the marker, a start would use the files that a later salvage has only begun to write. */
    @Test
    void markerOfAFinishedSalvageNeverReturns() throws IOException {
        salvage(disk);

        assertThat(new Random(1).longs(10))
                .allSatisfy(seed -> assertThat(disk.afterPowerCut(seed).list()).doesNotContain(Names.MOVING_IN));
    }

    @Test
    void crashAfterAResumedSalvageLeavesNoMixture() throws IOException {
        // The first process dies before its marker is durable, and the second one while it moves the old files.
        disk.failForceWhen(() -> disk.list().contains(Names.MOVING_ASIDE));
        assertThatThrownBy(() -> salvage(disk)).isInstanceOf(IOException.class);
        SimulatedDisk resumed = disk.afterProcessDeath();
        resumed.cutPowerAtEffect(6);
        assertThatThrownBy(() -> Given.open(resumed)).isInstanceOf(PowerCut.class);

        assertThat(new Random(1).longs(15))
                .allSatisfy(seed -> assertThat(
                                Given.open(resumed.afterPowerCut(seed)).log().end())
                        .isEqualTo(end));
    }
}
