package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.embedded.internal.log.disk.EnsembleMismatchException;
import io.quorate.embedded.internal.log.disk.PowerCut;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.log.disk.UnknownFormatException;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.zab.AdmissionRecord;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.embedded.internal.zab.RecordType;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The data, members and epoch with which a recovered directory starts. */
final class QuorumLossRecoveryTest {

    private static final long START = 1_000;
    private static final Key KEPT = Key.of("/kept");
    private static final Op.Create AUDIT =
            new Op.Create(Key.of("/audit/1"), Bytes.utf8("recover"), Op.Lifetime.PERSISTENT);

    private final SimulatedDirectory disks = new SimulatedDirectory();

    private static void recover(SimulatedDirectory from, long index) throws IOException {
        try (QuorumLossRecovery recovery = QuorumLossRecovery.open(from, () -> 5_000)) {
            recovery.continueAt(index, AUDIT);
        }
    }

    /** Writes a log of the first epoch that creates some nodes. */
    private void write(int id, String... paths) throws IOException {
        try (EnsembleDirectory directory = disks.openWhole(3);
                StoredMember member = new StoredMember(directory, id).lead(1)) {
            for (String path : paths) {
                member.create(path, Bytes.EMPTY, 100);
            }
        }
    }

    private List<Key> keys() throws IOException {
        try (QuorumLossRecovery recovery = QuorumLossRecovery.open(disks, () -> 0)) {
            return recovery.children(Key.ROOT);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void laterEpochCountsMoreThanALongerLog(int latest) throws IOException {
        write(latest % 3 + 1, "/a", "/b", "/c");
        write((latest + 1) % 3 + 1);
        try (EnsembleDirectory directory = disks.openWhole(3);
                StoredMember member = new StoredMember(directory, latest)) {
            member.lead(1).lead(4).create("/kept", Bytes.EMPTY, 100);
        }

        recover(disks, START);

        assertThat(keys()).containsExactlyInAnyOrder(KEPT, Key.of("/audit"));
        assertThat(new StoredMember(disks.openWhole(3), 1).storage.log().end().epoch())
                .isEqualTo(5);
    }

    @Test
    void damagedFirstMemberGetsTheDataOfAnotherAndVotes() throws IOException {
        write(1, "/kept");
        write(2, "/kept");
        disks.damage(1);

        recover(disks, START);

        assertRecovered(disks, START);
    }

    @Test
    void onlyCopyThatIsDamagedStaysAsItIs() throws IOException {
        write(2, "/kept");
        disks.damage(2);
        List<String> files = disks.member(2).list();

        assertThatThrownBy(this::keys).hasMessageContaining("quorate log salvage");

        assertThat(disks.member(2).list()).isEqualTo(files);
        assertThat(disks.ensemble().isLocked()).isFalse();
    }

    @Test
    void memberWithoutRecordsCannotBeRecovered() throws IOException {
        try (EnsembleDirectory directory = disks.openOne(3, false)) {
            new StoredMember(directory, 2).close();
        }
        assertThatThrownBy(this::keys).hasMessageContaining("has no data");
    }

    @Test
    void survivorVotesAloneAndKeepsObserversAndBans() throws IOException {
        try (EnsembleDirectory directory = disks.openOne(3, true);
                StoredMember member = new StoredMember(directory, 2).lead(1)) {
            directory.notePeers("shop", List.of("a:1", "c:1"));
            member.list("1 VOTER a:1 CN=a\n2 OBSERVER b:1 CN=b\n3 VOTER  \n4 OBSERVER d:1 \n5 BANNED\n");
            member.append(RecordType.ADMISSION, new AdmissionRecord(2, 77).payload());
            member.storage.accept(new EpochPromise(7, 3, 1, true));
        }
        try (QuorumLossRecovery recovery = QuorumLossRecovery.open(disks, () -> 0)) {
            assertThat(recovery.addresses()).containsExactlyInAnyOrder("a:1", "b:1", "c:1", "d:1");
            recovery.continueAt(START, AUDIT);
        }

        StoredMember started = new StoredMember(disks.openOne(3, false), 2);
        MembershipState membership = started.read().machine().membership();
        assertThat(membership.members().text())
                .isEqualTo("1 JOINING a:1 CN=a\n2 VOTER b:1 CN=b\n3 JOINING  \n4 OBSERVER d:1 \n5 BANNED\n");
        assertThat(membership.disks())
                .as("a restored copy of a replaced disk must count")
                .isEmpty();
        assertThat(started.storage.log().end().epoch())
                .as("above the last promise")
                .isEqualTo(8);
        assertThat(started.storage.report().repairs()).isEmpty();
    }

    @Test
    void bannedSurvivorIsAMemberAgain() throws IOException {
        try (EnsembleDirectory directory = disks.openOne(2, true);
                StoredMember member = new StoredMember(directory, 2).lead(1)) {
            member.list("1 VOTER  \n2 BANNED\n");
        }
        assertThat(QuorumLossRecovery.open(disks, () -> 0).members().text()).isEqualTo("1 JOINING  \n2 VOTER  \n");
    }

    @Test
    void earlierReleaseRefusesTheRecoveredFormat() throws IOException {
        write(1);
        try (EnsembleDirectory directory = disks.openWhole(3);
                StoredMember member = new StoredMember(directory, 2).lead(1)) {
            member.append(
                    RecordType.FORMAT,
                    ByteBuffer.allocate(Integer.BYTES)
                            .putInt(ZabConfig.NEWEST_FORMAT + 1)
                            .array());
        }

        recover(disks, START);

        assertThatThrownBy(() -> new StoredMember(disks.openWhole(3), 1)).isInstanceOf(UnknownFormatException.class);
    }

    @Test
    void formerOnlyVoterStartsAsANewMember() throws IOException {
        write(2, "/kept");
        write(3);
        try (EnsembleDirectory directory = disks.openWhole(3)) {
            directory.noteOnlyVoter(2, true);
        }

        recover(disks, START);

        assertRecovered(disks, START);
    }

    /** With votes, the empty members would be a majority, and could begin a second cluster without the data. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void emptiedMemberHasNoVoteUntilItHasCopiedTheData(int id) throws IOException {
        write(1, "/kept");
        write(2, "/kept");
        write(3, "/kept");

        recover(disks, START);

        for (int start = 0; start < 2; start++) {
            try (EnsembleDirectory directory = disks.openWhole(3);
                    StoredMember member = new StoredMember(directory, id)) {
                assertThat(member.storage.promise().voter()).isFalse();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void powerCutNeverLetsAHalfRecoveredDirectoryStart(boolean hitsTheMember) throws IOException {
        write(1);
        write(2, "/kept");
        boolean isCut = true;
        for (int effect = 1; isCut; effect++) {
            SimulatedDirectory failing = disks.afterPowerCut(0);
            QuorumLossRecovery recovery = QuorumLossRecovery.open(failing, () -> 5_000);
            (hitsTheMember ? failing.member(1) : failing.ensemble()).cutPowerAtEffect(effect);
            try {
                recovery.continueAt(START, AUDIT);
                isCut = false;
            } catch (PowerCut e) {
                assertOldOrRecoverable(failing.afterPowerCut(effect));
            }
        }
    }

    private static void assertOldOrRecoverable(SimulatedDirectory after) throws IOException {
        try (EnsembleDirectory directory = after.openWhole(3)) {
            if (directory.generation() == 0) {
                assertThat(new StoredMember(directory, 1).read().records()).hasSize(2);
                assertThat(new StoredMember(directory, 2).read().records()).hasSize(3);
                return;
            }
        } catch (EnsembleMismatchException e) {
            assertThat(e).hasMessageContaining("was interrupted");
            recover(after, 2 * START);
            assertRecovered(after, 2 * START);
            return;
        }
        assertRecovered(after, START);
    }

    private static void assertRecovered(SimulatedDirectory after, long index) throws IOException {
        // The new cluster may have another number of members.
        EnsembleDirectory directory = after.openWhole(1);
        assertThat(directory.generation()).isEqualTo(index);
        assertThat(directory.startedMembers()).containsExactly(1);
        assertThat(List.of(directory.isOnlyVoter(1), directory.isUnused(2))).containsOnly(true);
        assertThat(List.of(directory.isOnlyVoter(2), directory.isUnused(1))).containsOnly(false);
        StoredMember first = new StoredMember(directory, 1);
        StateMachine state = first.read().machine();
        assertThat(first.storage.promise().voter()).isTrue();
        assertThat(state.appliedIndex()).isEqualTo(index);
        assertThat(state.get(KEPT)).isPresent();
    }

    @Test
    void failedWriteLeavesNoUnfinishedSnapshot() throws IOException {
        write(1, "/kept");
        SimulatedDisk disk = disks.member(1);
        disk.failForceWhen(() -> disk.list().stream().anyMatch(name -> name.endsWith(".tmp")));

        assertThatThrownBy(() -> recover(disks, START)).isInstanceOf(IOException.class);

        assertThat(disk.list()).noneMatch(name -> name.endsWith(".tmp"));
        assertThat(disks.openWhole(3).generation()).isZero();
    }
}
