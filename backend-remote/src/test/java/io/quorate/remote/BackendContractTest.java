package io.quorate.remote;

import io.quorate.spi.Read;
import io.quorate.spi.testing.BackendContract;
import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;

/** An ensemble of three ZooKeeper servers keeps the contract of backends. */
@Gate
final class BackendContractTest extends BackendContract implements OnServerEnsemble {

    /** Reads at a follower, because {@link Read#SYNCED} allows ZooKeeper's leader to miss a commit. */
    @Test
    @Override
    public void syncedReadSeesWhatAnyoneWasAcknowledged() {
        ((ZooKeeperFixture) fixture()).connectNewBackendsToFollowers();
        super.syncedReadSeesWhatAnyoneWasAcknowledged();
    }
}
