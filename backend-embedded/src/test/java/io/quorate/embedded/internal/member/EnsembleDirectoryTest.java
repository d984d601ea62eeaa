package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.embedded.internal.log.StoppedMember;
import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.UnknownFormatException;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileWriter;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The notes beside the logs, which decide whether a member may start and vote. */
final class EnsembleDirectoryTest {

    private static final String ALONE = "1 VOTER  \n2 OBSERVER  \n";
    private static final String PAIR = "1 VOTER  \n2 VOTER  \n";

    private final SimulatedDirectory disks = new SimulatedDirectory();

    private boolean votesAfterStart(boolean bootstrap) throws IOException {
        try (EnsembleDirectory directory = disks.openOne(3, bootstrap);
                StoredMember member = new StoredMember(directory, 1)) {
            return member.storage.mayVote();
        }
    }

    @Test
    void memberThatOnlyWaitedCanStillBeginACluster() throws IOException {
        assertThat(votesAfterStart(false)).isFalse();
        assertThat(votesAfterStart(false)).isFalse();
        assertThat(votesAfterStart(true)).isTrue();

        disks.ensemble().lose("member-1");

        assertThat(votesAfterStart(true)).as("it has lost its data").isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"note", "promise", "damage"})
    void bootstrapGivesNoVoteToAMemberThatTookPart(String trace) throws IOException {
        try (EnsembleDirectory directory = disks.openOne(3, false);
                StoredMember member = new StoredMember(directory, 1)) {
            switch (trace) {
                case "note" -> member.recovery.beforePromise();
                case "promise" -> member.lead(1);
                default -> member.storage.invalidate("damaged");
            }
        }
        assertThat(votesAfterStart(true)).isFalse();
        assertThat(votesAfterStart(true)).isFalse();
    }

    @Test
    void memberVotesAloneOnlyWhileADurableListSaysSo() throws IOException {
        EnsembleDirectory directory = disks.openOne(1, true);
        StoredMember member = new StoredMember(directory, 1).lead(1);
        for (int round = 0; round < 2; round++) {
            assertThat(directory.isOnlyVoter(1)).isTrue();
            member.recovery.note(member.storage, List.of(member.list(PAIR)));
            assertThat(directory.isOnlyVoter(1)).isFalse();

            List<LogRecord> alone = List.of(member.list(ALONE));
            member.recovery.note(member.storage, alone);
            assertThat(directory.isOnlyVoter(1)).isFalse();
            member.recovery.noteDurable(alone);
        }
    }

    @Test
    void onlyVoterKeepsDamagedFilesEvenIfACrashLostTheNote() throws IOException {
        EnsembleDirectory directory = disks.openOne(2, true);
        try (StoredMember member = new StoredMember(directory, 1).lead(1)) {
            member.list(ALONE);
        }
        try (StoredMember member = new StoredMember(directory, 1)) {
            member.read();
        }
        disks.damage(1);

        assertThatThrownBy(() -> new StoredMember(directory, 1)).isInstanceOf(CorruptStorageException.class);
    }

    @Test
    void firstVotersCountUntilTheLogNamesOthers() throws IOException {
        try (EnsembleDirectory directory = disks.openWhole(3);
                StoredMember member = new StoredMember(directory, 1)) {
            member.recovery.note(member.storage, MembershipState.EMPTY);
            assertThatThrownBy(() -> disks.openWhole(1)).hasMessageContaining("3 members, but 1 were asked for");
            member.recovery.note(
                    member.storage, new MembershipState(MemberList.of(PAIR), Map.of(), ZabConfig.OLDEST_FORMAT));
        }

        assertThat(new StoredMember(disks.openWhole(1), 1)
                        .read()
                        .state()
                        .membership()
                        .members()
                        .voters())
                .containsExactly(1, 2, 3);
    }

    @ParameterizedTest
    @CsvSource({"peers, 3", "member-1, 2", "started-1, 2"})
    void numberOfMembersCanChangeOnlyBeforeTheFirstStart(String file, int counted) throws IOException {
        disks.openOne(2, true).close();
        disks.ensemble().put(file, new byte[0]);

        assertThat(disks.openOne(3, true).countedMembers()).isEqualTo(counted);
    }

    @Test
    void logOfAnotherNumberOfMembersIsRefused() throws IOException {
        votesAfterStart(true);
        disks.ensemble()
                .put(
                        "ensemble",
                        Bytes.utf8("1 " + SimulatedDirectory.SHOP + " 1").toByteArray());

        assertThatThrownBy(() -> votesAfterStart(true)).hasMessageContaining("other members than [1]");
        assertThat(disks.member(1).isLocked()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"member-12", "started-12"})
    void directoryOfAnotherMemberIsRefused(String file) throws IOException {
        EnsembleDirectory directory = disks.openOne(ZabConfig.MAX_MEMBERS, true);
        disks.ensemble().put(file, new byte[0]);
        directory.close();
        directory.open();

        directory.checkHoldsOnly(12);
        assertThatThrownBy(() -> directory.checkHoldsOnly(1)).hasMessageContaining("is member 12's");
    }

    @Test
    void recoveredEnsembleBelongsToTheFirstClusterThatAsks() throws IOException {
        disks.openWhole(1).close();
        EnsembleDirectory directory = disks.openOne(3, false);
        assertThatThrownBy(() -> directory.checkBelongsTo(SimulatedDirectory.SHOP, "shop"))
                .hasMessageContaining("quorate recover simulated");

        directory.noteGeneration(7);
        directory.checkBelongsTo(SimulatedDirectory.SHOP, "shop");

        assertThatThrownBy(() -> directory.checkBelongsTo(new UUID(3, 4), "other"))
                .hasMessageContaining("belongs to cluster " + SimulatedDirectory.SHOP);
        assertThatThrownBy(() -> disks.openWhole(1)).hasMessageContaining("second cluster");
    }

    @Test
    void generationAndRefusalSurviveAPowerCut() throws IOException {
        EnsembleDirectory directory = disks.openOne(3, true);
        directory.noteGeneration(7);
        for (int seed = 0; seed < 10; seed++) {
            assertThat(disks.afterPowerCut(seed).openOne(3, true).generation()).isEqualTo(7);
        }
        directory.noteOutdated();
        assertThat(disks.ensemble().openFiles()).isZero();
        for (int seed = 0; seed < 10; seed++) {
            SimulatedDirectory after = disks.afterPowerCut(seed);
            assertThatThrownBy(() -> after.openOne(3, true))
                    .hasMessage(directory.whyOutdated())
                    .hasMessageContaining("recovered from another member");
        }
    }

    @Test
    void damagedGenerationIsRefused() throws IOException {
        disks.ensemble().put("generation", new byte[8]);
        assertThatThrownBy(disks.openOne(3, true)::generation).hasMessageContaining("is damaged");
    }

    @Test
    void directoryThatCannotBeForcedIsRefusedAndReleased() throws IOException {
        disks.openWhole(1).close();
        disks.ensemble().failForceWhen(() -> true);

        assertThatThrownBy(() -> disks.openWhole(1)).isInstanceOf(IOException.class);
        assertThat(disks.ensemble().isLocked()).isFalse();
    }

    @Test
    void earlierReleaseRefusesTheFormatOfAReceivedSnapshot() throws IOException {
        EnsembleDirectory directory = disks.openOne(3, false);
        try (StoredMember member = new StoredMember(directory, 1)) {
            member.recovery.note(
                    member.storage, new MembershipState(MemberList.UNCHANGED, Map.of(), ZabConfig.NEWEST_FORMAT + 1));
        }
        assertThatThrownBy(() -> new StoredMember(directory, 1)).isInstanceOf(UnknownFormatException.class);
    }

    @Test
    void partOfASnapshotComesOnlyFromThatSnapshot() throws IOException {
        StoredMember member = new StoredMember(disks.openOne(3, true), 1).lead(1);
        LogPoint point = member.storage.log().end();
        try (SnapshotFileWriter file = member.storage.beginSnapshot(new SnapshotInfo(point, 0))) {
            SnapshotChunks.write(file, new byte[1]);
            file.finish();
            member.storage.publish(file);
        }

        assertThat(member.recovery.part(member.storage, point, 0, 100)).isPresent();
        assertThat(member.recovery.part(member.storage, member.storage.log().pointAt(1), 0, 100))
                .isEmpty();
    }

    @Test
    void salvagedOnlyVoterWarnsOfLostWrites() throws IOException {
        EnsembleDirectory directory = disks.openOne(1, true);
        new StoredMember(directory, 1).lead(1).close();

        StoppedMember.salvage(disks.member(1), disks.limits());

        assertThat(new StoredMember(directory, 1).read().damage())
                .get()
                .asString()
                .contains("may lack acknowledged writes");
    }
}
