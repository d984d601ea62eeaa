package io.quorate.leader;

import io.quorate.leader.testing.LeaderElectionContract;
import io.quorate.leader.testing.LeaderLatchContract;
import io.quorate.testing.OnModel;
import org.junit.jupiter.api.Nested;

/** The contracts of leader elections and latches on the model backend. */
final class ModelLeaderContractTest {

    @Nested
    final class LeaderElectionSuite extends LeaderElectionContract implements OnModel {}

    @Nested
    final class LeaderLatchSuite extends LeaderLatchContract implements OnModel {}
}
