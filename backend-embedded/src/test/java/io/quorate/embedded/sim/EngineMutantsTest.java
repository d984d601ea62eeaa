package io.quorate.embedded.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.mutation.testing.Mutants;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.support.Gate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Gate
class EngineMutantsTest {

    @Test
    void simulationDetectsEveryMutant() throws Exception {
        assertThat(new EngineMutants(20_000, null).run()).isEmpty();
    }

    /** Returns some mistakes of the protocol, each with the property that must detect it alone. */
    static List<Arguments> mistakesOfTheProtocol() {
        return Mutants.ofThisRun(List.of(
                arguments("OneLeaderPerEpoch", ProtocolBug.QUORUM_TOO_SMALL),
                arguments("TotalOrder", ProtocolBug.APPLIED_BEFORE_COMMITTED),
                arguments("LocalPrimaryOrder", ProtocolBug.COMMON_POINT_BY_INDEX),
                arguments("GlobalPrimaryOrder", ProtocolBug.COMMON_POINT_BY_INDEX),
                arguments("GaplessHistory", ProtocolBug.GAP_ACCEPTED),
                arguments("PrimaryIntegrity", ProtocolBug.QUORUM_TOO_SMALL),
                arguments("Durability", ProtocolBug.CUT_TOO_FAR),
                arguments("SnapshotIsCommitted", ProtocolBug.APPLIED_BEFORE_COMMITTED),
                arguments("AmnesiacSilence", ProtocolBug.AMNESIAC_COUNTS),
                arguments("CommitsByOwnEpoch", ProtocolBug.OLDER_EPOCH_COUNTED),
                arguments("CommittedByQuorum", ProtocolBug.FORMER_LIST_COUNTS),
                arguments("OneChangeAtATime", ProtocolBug.SECOND_CHANGE_BEFORE_THE_FIRST_IS_COMMITTED),
                arguments("ProposalsInBroadcast", ProtocolBug.PROPOSALS_BEFORE_ESTABLISHED)));
    }

    @ParameterizedTest
    @MethodSource("mistakesOfTheProtocol")
    void singlePropertyDetectsAMistakeOfTheProtocol(String property, ProtocolBug bug) throws Exception {
        assertThat(MutatedClasses.with(bug.mutations, Quorate.class, EmbeddedEnsemble.class)
                        .call(EngineMutantsTest.class, "notices", property, DiskFlaw.NONE.name()))
                .isEqualTo(true);
    }

    /** Returns some mistakes of the storage, in the same way. */
    static List<Arguments> mistakesOfTheStorage() {
        return Mutants.ofThisRun(List.of(
                arguments("Integrity", DiskFlaw.RECORD_ALTERED),
                arguments("CommittedByQuorum", DiskFlaw.APPEND_REPORTED_EARLY),
                arguments("EpochsOnDisk", DiskFlaw.PROMISE_REPORTED_EARLY),
                arguments("AcknowledgedIsDurable", DiskFlaw.APPEND_REPORTED_EARLY)));
    }

    @ParameterizedTest
    @MethodSource("mistakesOfTheStorage")
    void singlePropertyDetectsAMistakeOfTheStorage(String property, DiskFlaw flaw) {
        assertThat(notices(property, flaw.name())).isTrue();
    }

    private static boolean notices(String property, String flaw) {
        for (long seed = 1; seed <= 5_000; seed++) {
            RandomRun run = new RandomRun(seed, DiskFlaw.valueOf(flaw));
            run.ensemble().checkOnly(property);
            String failure = run.run(Simulation.EVENTS).failure();
            if (failure != null && failure.startsWith(property + ":")) {
                return true;
            }
        }
        return false;
    }
}
