package io.quorate.embedded;

import io.quorate.embedded.internal.transport.tcp.TcpNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Shows an {@link EnsembleMember} over JMX. Each getter reads the status that the member has last published.
 * Thread-safe.
 */
record MemberAttributes(
        MemberOptions config, MemberMonitor membership, TcpNetwork network, Supplier<Optional<Duration>> backupAge)
        implements EnsembleMemberMXBean {

    private static final MemberStatus.Disk NO_DISK = new MemberStatus.Disk(0, 0, Duration.ZERO, Duration.ZERO);

    @Override
    public String getCluster() {
        return config.cluster();
    }

    @Override
    public int getId() {
        return config.id();
    }

    @Override
    public String getCondition() {
        return membership.status().condition().name();
    }

    @Override
    public String getRole() {
        return membership.status().role().name();
    }

    @Override
    public boolean isReady() {
        return membership.isReady();
    }

    @Override
    public int getFailuresTolerated() {
        return membership.describe().failuresTolerated().orElse(0);
    }

    @Override
    public long getEpoch() {
        return membership.status().epoch();
    }

    @Override
    public int getLeader() {
        return membership.known().leader();
    }

    @Override
    public long getLogEnd() {
        return membership.known().logEnd();
    }

    @Override
    public long getCommitIndex() {
        return membership.known().commitIndex();
    }

    @Override
    public long getApplied() {
        return membership.status().applied();
    }

    @Override
    public int getSessions() {
        return membership.status().sessions();
    }

    @Override
    public long getStateEntries() {
        return membership.status().state().entries();
    }

    @Override
    public long getStateBytes() {
        return membership.status().state().bytes();
    }

    @Override
    public long getStateLimitBytes() {
        return membership.status().state().limitBytes();
    }

    @Override
    public List<Integer> getConnected() {
        return membership.known().connected().stream().sorted().toList();
    }

    @Override
    public Map<Integer, Long> getBehind() {
        return new TreeMap<>(membership.known().behind());
    }

    @Override
    public long getPendingBytes() {
        return network.pendingBytes();
    }

    @Override
    public long getRefusedConnections() {
        return network.refusedConnections();
    }

    private MemberStatus.Disk disk() {
        return membership.status().disk().orElse(NO_DISK);
    }

    @Override
    public long getDiskForces() {
        return disk().forces();
    }

    @Override
    public long getDiskSlowForces() {
        return disk().slowForces();
    }

    @Override
    public double getDiskLastMillis() {
        return disk().last().toNanos() / 1e6;
    }

    @Override
    public double getDiskLongestMillis() {
        return disk().longest().toNanos() / 1e6;
    }

    @Override
    public long getBackupAgeSeconds() {
        return backupAge.get().map(Duration::toSeconds).orElse(-1L);
    }

    @Override
    public String getAlert() {
        return membership.status().alert().orElse("");
    }

    @Override
    public String getFailure() {
        return membership.status().failure().orElse("");
    }
}
