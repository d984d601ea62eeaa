package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Multimap;
import io.quorate.Quorate;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.mutation.testing.Mutation;
import io.quorate.support.Full;
import org.apache.curator.CuratorZookeeperClient;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tests of a session's proof must detect each {@link ProofBug}. */
final class ProofMutantsTest {

    /** Reports in the quick tier if a change of the sources breaks a mutant. */
    @ParameterizedTest
    @EnumSource
    void patchApplies(ProofBug bug) {
        assertThat(Mutation.sources(bug.mutations)).isNotEmpty();
    }

    @Full
    @ParameterizedTest
    @EnumSource
    void namedTestDetectsTheMutant(ProofBug bug) throws Exception {
        MutatedClasses classes = MutatedClasses.with(
                bug.mutations,
                Quorate.class,
                ZooKeeperBackend.class,
                ZooKeeper.class,
                Stat.class,
                CuratorFramework.class,
                CuratorZookeeperClient.class,
                Multimap.class);

        assertThat(bug.check.firstFailure(classes)).as("the failure of %s", bug).isNotNull();
    }

    @Full
    @ParameterizedTest
    @EnumSource
    void namedTestPassesWithoutAMutant(ProofBug.Check check) throws Exception {
        assertThat(check.firstFailure(MutatedClasses.unchanged())).isNull();
    }
}
