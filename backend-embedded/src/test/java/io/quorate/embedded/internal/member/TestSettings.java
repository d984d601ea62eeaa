package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Creates the settings of members that a test steps by hand. Their clocks stand still. */
final class TestSettings {

    private TestSettings() {}

    static MemberSettings of(int id, List<Integer> members) {
        return of(id, members, 100, 1 << 20, 1L << 30);
    }

    static MemberSettings of(int id, List<Integer> members, int snapshotRecords, long snapshotBytes, long heapBytes) {
        return of(id, members, snapshotRecords, snapshotBytes, heapBytes, ZabConfig.NEWEST_FORMAT);
    }

    /** Returns the settings of a release that knows the given format, and raises the ensemble to it. */
    static MemberSettings of(
            int id, List<Integer> members, int snapshotRecords, long snapshotBytes, long heapBytes, int format) {
        ZabConfig zab = ZabConfig.of(id, id, members, format);
        return new MemberSettings(
                new ZabConfig(
                        id,
                        id,
                        members,
                        zab.heartbeatTicks(),
                        zab.electionTicks(),
                        zab.syncTicks(),
                        zab.finalizeTicks(),
                        zab.stallTicks(),
                        zab.maxUncommitted(),
                        format,
                        format),
                TreeLimits.DEFAULT,
                snapshotRecords,
                snapshotBytes,
                new HeapBudget(heapBytes),
                1_000_000,
                () -> 0,
                () -> 0,
                LoggerFactory.getILoggerFactory());
    }
}
