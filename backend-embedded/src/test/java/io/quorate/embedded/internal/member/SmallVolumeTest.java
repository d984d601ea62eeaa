package io.quorate.embedded.internal.member;

import static io.quorate.embedded.internal.member.SteppedEnsemble.UNIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each state in which a member lacks disk space, and the way back. Sizes are in units, of which the reserve has 64. */
@Gate
final class SmallVolumeTest {

    private static SteppedEnsemble onVolumes(int members, int units) {
        SteppedEnsemble ensemble = new SteppedEnsemble(members);
        for (int id = 1; id <= members; id++) {
            ensemble.node(id).disk.limitTo((long) units * UNIT);
        }
        return ensemble.start();
    }

    private static long snapshots(SteppedEnsemble ensemble, int id) {
        return ensemble.node(id).disk.list().stream()
                .filter(name -> name.startsWith("snap-"))
                .count();
    }

    private static Object entries(SteppedEnsemble ensemble) {
        return ensemble.member(1).state().snapshot(Key.ROOT).entries();
    }

    /** Returns the number of entries with which writes are refused for good. */
    private static int fill(SteppedEnsemble ensemble) {
        int entries = 0;
        while (ensemble.takesWrites(1)) {
            ensemble.write(1, entries++, UNIT);
            ensemble.ticks(ensemble.takesWrites(1) ? 0 : 30);
        }
        return entries;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void ownFilesNeverStopWritesOfAStateThatFits(int members) {
        SteppedEnsemble ensemble = onVolumes(members, 200);

        for (int i = 0; i < 400; i++) {
            ensemble.write(1, i % 25, UNIT);
            assertThat(ensemble.takesWrites(1)).as("after write " + i).isTrue();
        }
    }

    @Test
    void largeVolumeKeepsThreeSnapshots() {
        SteppedEnsemble ensemble = onVolumes(1, 1_000);

        for (int round = 0; round < 6; round++) {
            ensemble.writeAll(1, 25, UNIT);
        }

        assertThat(snapshots(ensemble, 1)).isEqualTo(3);
    }

    /** The smallest volume never has one and a half times the reserve. */
    @ParameterizedTest
    @CsvSource({"1,200,false", "1,200,true", "3,200,false", "3,200,true", "1,90,false"})
    void deletionsEndTheRefusalOfWrites(int members, int units, boolean restart) {
        SteppedEnsemble ensemble = onVolumes(members, units);
        int entries = fill(ensemble);
        for (int id = 1; restart && id <= members; id++) {
            ensemble.restart(id);
        }

        ensemble.deleteAll(1, entries);
        ensemble.ticks(30);

        assertThat(ensemble.takesWrites(1)).isTrue();
        assertThat(ensemble.member(1).alerts().all()).isEmpty();
        assertThat(fill(ensemble)).as("entries that fit again").isGreaterThan(entries / 2);
    }

    @ParameterizedTest
    @CsvSource({"38,false", "38,true", "0,false", "0,true"})
    void idleMemberDeletesItsOldFilesWhenSpaceGetsLow(int free, boolean restart) {
        SteppedEnsemble ensemble = onVolumes(1, 1_000);
        for (int round = 0; round < 6; round++) {
            ensemble.writeAll(1, 25, UNIT);
        }
        Object entries = entries(ensemble);

        ensemble.leaveFree(1, (long) free * UNIT);
        if (restart) {
            ensemble.restart(1);
        }
        ensemble.ticks(30);

        assertThat(ensemble.takesWrites(1)).isTrue();
        assertThat(snapshots(ensemble, 1)).isEqualTo(1);
        ensemble.restart(1);
        ensemble.until(ensemble.member(1)::isServing);
        assertThat(entries(ensemble)).isEqualTo(entries);
    }

    @Test
    void powerCutWhileFreeingSpaceLosesNothing() {
        for (int effect = 1; effect <= 40; effect++) {
            SteppedEnsemble ensemble = onVolumes(1, 1_000);
            for (int round = 0; round < 3; round++) {
                ensemble.writeAll(1, 25, UNIT);
            }
            Object entries = entries(ensemble);
            SimulatedDisk disk = ensemble.node(1).disk;
            ensemble.leaveFree(1, 10 * UNIT);
            disk.cutPowerAtEffect(effect);
            ensemble.ticks(30);
            ensemble.node(1).disk = disk.afterPowerCut(effect);

            ensemble.restart(1);

            ensemble.until(() -> ensemble.takesWrites(1));
            assertThat(entries(ensemble)).isEqualTo(entries);
        }
    }

    @ParameterizedTest
    @CsvSource({"1,false", "1,true", "3,false", "3,true"})
    void memberWithLittleSpaceKeepsServingItsClients(int low, boolean restart) {
        SteppedEnsemble ensemble = onVolumes(3, 1_000);
        ensemble.writeAll(low, 5, UNIT);
        ensemble.leaveFree(low, 38 * UNIT);
        if (restart) {
            ensemble.restart(low);
        }
        ensemble.ticks(30);

        for (int i = 0; i < 200; i++) {
            assertThat(ensemble.takesWrites(low)).isTrue();
            ensemble.write(2, i % 5, UNIT);
        }
        ensemble.deleteAll(low, 5);

        assertThat(ensemble.member(low).leader()).isNotEqualTo(low);
        assertThat(ensemble.member(low).alerts().all())
                .singleElement()
                .asString()
                .contains("little disk space");
    }

    @Test
    void leaderHandsOverToAFollowerWithRoom() {
        SteppedEnsemble ensemble = onVolumes(5, 1_000);
        ensemble.leaveFree(5, 38 * UNIT);
        ensemble.leaveFree(4, 38 * UNIT);

        ensemble.until(
                () -> ensemble.member(1).isServing() && ensemble.member(1).leader() != 5);

        assertThat(ensemble.member(1).leader()).isEqualTo(3);
        assertThat(ensemble.member(1).epoch()).isEqualTo(2);
    }

    @Test
    void exhaustedMemberReturnsAfterDeletionsAndARestart() {
        SteppedEnsemble ensemble = onVolumes(3, 1_000);
        ensemble.leaveFree(1, 38 * UNIT);
        ensemble.writeAll(2, 100, UNIT);
        assertThat(ensemble.member(1).alerts().all()).singleElement().asString().contains("is suspended");

        ensemble.deleteAll(2, 100);
        for (int i = 0; i < 20; i++) {
            ensemble.write(2, 0, UNIT);
        }
        ensemble.restart(1);
        ensemble.ticks(30);

        assertThat(ensemble.takesWrites(1)).isTrue();
        ensemble.deleteAll(1, 1);
    }

    @Test
    void writeThatWaitsOnAFullDiskMayUseTheReserve() {
        SteppedEnsemble ensemble = onVolumes(1, 1_000);
        ensemble.leaveFree(1, 0);
        Bytes value = Bytes.of(new byte[3 * UNIT]);
        ensemble.submit(
                1, Commit.builder().create(SteppedEnsemble.key(0), value).build());
        ensemble.ticks(30);
        assertThat(ensemble.member(1).alerts().all()).singleElement().asString().contains("the disk is full");

        ensemble.leaveFree(1, 10 * UNIT);

        ensemble.until(() -> ensemble.has(1, 0));
        ensemble.deleteAll(1, 1);
    }

    @Test
    void memberOnAFullDiskReturnsWithAnEmptyDirectory() {
        SteppedEnsemble ensemble = onVolumes(3, 1_000);
        ensemble.leaveFree(1, 0);
        ensemble.writeAll(2, 10, UNIT);
        assertThat(ensemble.member(1).alerts().all()).singleElement().asString().contains("the disk is full");

        ensemble.stop(1);
        ensemble.node(1).disk = new SimulatedDisk();
        ensemble.start(1);

        ensemble.until(
                () -> ensemble.member(1).isServing() && ensemble.member(1).mayVote());
        ensemble.deleteAll(1, 10);
    }
}
