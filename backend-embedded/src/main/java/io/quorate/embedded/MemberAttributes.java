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
        MemberOptions config, MemberMonitor monitor, TcpNetwork network, Supplier<Optional<Duration>> backupAge)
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
        return monitor.status().condition().name();
    }

    @Override
    public String getRole() {
        return monitor.status().role().name();
    }

    @Override
    public boolean isReady() {
        return monitor.isReady();
    }

    @Override
    public int getFailuresTolerated() {
        return monitor.describe().failuresTolerated().orElse(0);
    }

    @Override
    public long getEpoch() {
        return monitor.status().epoch();
    }

    @Override
    public int getLeader() {
        return monitor.known().leader();
    }

    @Override
    public long getLogEnd() {
        return monitor.known().logEnd();
    }

    @Override
    public long getCommitIndex() {
        return monitor.known().commitIndex();
    }

    @Override
    public long getApplied() {
        return monitor.status().applied();
    }

    @Override
    public int getSessions() {
        return monitor.status().sessions();
    }

    @Override
    public long getStateEntries() {
        return monitor.status().state().entries();
    }

    @Override
    public long getStateBytes() {
        return monitor.status().state().bytes();
    }

    @Override
    public long getStateLimitBytes() {
        return monitor.status().state().limitBytes();
    }

    @Override
    public List<Integer> getConnected() {
        return monitor.known().connected().stream().sorted().toList();
    }

    @Override
    public Map<Integer, Long> getBehind() {
        return new TreeMap<>(monitor.known().behind());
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
        return monitor.status().disk().orElse(NO_DISK);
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
        return monitor.status().alert().orElse("");
    }

    @Override
    public String getFailure() {
        return monitor.status().failure().orElse("");
    }
}
