package io.quorate.samples.migration;

import io.quorate.Quorate;
import io.quorate.leader.Candidate;
import java.io.IOException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;

/**
 * Leads only with both Curator's latch and Quorate's. It can run beside instances that use only Curator's latch, or
 * beside instances that use only Quorate's.
 */
final class DualLatch implements AutoCloseable {

    private final LeaderLatch curatorLatch;
    private final Candidate quorateLatch;

    DualLatch(CuratorFramework curator, String path, Quorate quorate, String name) {
        curatorLatch = new LeaderLatch(curator, path);
        quorateLatch = quorate.leaderLatch(name);
    }

    void start() throws Exception {
        quorateLatch.setEligible(false);
        quorateLatch.start();
        curatorLatch.addListener(new LeaderLatchListener() {
            @Override
            public void isLeader() {
                quorateLatch.setEligible(true);
            }

            @Override
            public void notLeader() {
                quorateLatch.setEligible(false);
            }
        });
        curatorLatch.start();
    }

    boolean hasLeadership() {
        return curatorLatch.hasLeadership() && quorateLatch.hasLeadership();
    }

    @Override
    public void close() throws IOException {
        quorateLatch.close();
        if (curatorLatch.getState() == LeaderLatch.State.STARTED) {
            curatorLatch.close();
        }
    }
}
