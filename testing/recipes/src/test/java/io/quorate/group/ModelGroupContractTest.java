package io.quorate.group;

import io.quorate.group.testing.GroupContract;
import io.quorate.group.testing.LeaderWatcherContract;
import io.quorate.testing.OnModel;
import org.junit.jupiter.api.Nested;

/** The contracts of groups on the model backend. */
final class ModelGroupContractTest {

    @Nested
    final class GroupSuite extends GroupContract implements OnModel {}

    @Nested
    final class LeaderWatcherSuite extends LeaderWatcherContract implements OnModel {}
}
