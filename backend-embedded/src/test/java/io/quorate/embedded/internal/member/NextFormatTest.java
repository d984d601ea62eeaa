package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Upgrades members with real stores to a pretended release that knows a next format. */
final class NextFormatTest {

    private static final int PRESENT = ZabConfig.NEWEST_FORMAT;
    private static final int NEXT = PRESENT + 1;
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final SteppedEnsemble ensemble = new SteppedEnsemble(3).start();
    private int entries;

    @Test
    void mixedReleasesKeepThePresentFormat() {
        // A quorum knows the next format, but one member does not.
        restartWith(NEXT, 1, 3);

        assertAllServeWith(PRESENT);
    }

    @Test
    void absentMemberKeepsTheOthersOnThePresentFormat() {
        restartWith(NEXT, 2, 3);
        ensemble.stop(1);
        ensemble.ticks(50);
        ensemble.start(1);

        assertAllServeWith(PRESENT);
    }

    @Test
    void memberStepsBackBeforeTheLastOneIsUpgraded() {
        restartWith(NEXT, 1, 2);
        restartWith(PRESENT, 2, 1);

        assertAllServeWith(PRESENT);
    }

    @Test
    void rollingUpgradeRaisesTheFormatAndKeepsTheData() {
        restartWith(NEXT, 1, 2, 3);
        assertAllServeWith(NEXT);

        restartWith(NEXT, 1, 2, 3);
        assertAllServeWith(NEXT);
    }

    @Test
    void lateStepBackIsRefusedAndChangesNoFile() {
        restartWith(NEXT, 1, 2, 3);
        ensemble.stop(1);
        Map<String, ByteBuffer> before = files(1);

        ensemble.node(1).format = PRESENT;
        ensemble.start(1);
        ensemble.ticks(50);

        assertThat(ensemble.member(1).isServing()).isFalse();
        assertThat(ensemble.member(1).failure())
                .hasMessageContainingAll("format " + NEXT + " of meta-a", "start the newer release again");
        assertThat(files(1)).isEqualTo(before);
        restartWith(NEXT, 1);
        assertAllServeWith(NEXT);
    }

    @Test
    void earlierReleaseWithAnEmptyDiskMayNotFollow() {
        restartWith(NEXT, 1, 2, 3);
        ensemble.stop(1);

        ensemble.node(1).disk = new SimulatedDisk();
        ensemble.node(1).format = PRESENT;
        ensemble.start(1);
        ensemble.ticks(50);

        assertThat(ensemble.member(1).isServing()).isFalse();
        assertThat(ensemble.member(1).alerts().all().toString())
                .contains("format " + NEXT, "start the newer release again");
        restartWith(NEXT, 1);
        assertAllServeWith(NEXT);
    }

    /** Restarts members one at a time with a release that knows a format, and writes an entry through each. */
    private void restartWith(int format, int... members) {
        for (int id : members) {
            ensemble.node(id).format = format;
            ensemble.restart(id);
            ensemble.until(() -> ALL.stream().allMatch(ensemble::takesWrites));
            ensemble.write(id, entries++, 10);
            ensemble.ticks(5);
        }
    }

    private void assertAllServeWith(int format) {
        ensemble.ticks(30);
        for (int id : ALL) {
            assertThat(ensemble.takesWrites(id)).isTrue();
            assertThat(ensemble.member(id).state().membership().format()).isEqualTo(format);
            for (int entry = 0; entry < entries; entry++) {
                assertThat(ensemble.has(id, entry)).isTrue();
            }
        }
    }

    private Map<String, ByteBuffer> files(int id) {
        SimulatedDisk disk = ensemble.node(id).disk;
        return disk.list().stream()
                .collect(Collectors.toMap(name -> name, name -> ByteBuffer.wrap(disk.content(name))));
    }
}
