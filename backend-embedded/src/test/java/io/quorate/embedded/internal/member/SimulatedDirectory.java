package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.log.LogLimits;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;

/** The directories of an ensemble in memory. An empty file stands for the directory of each member. */
final class SimulatedDirectory implements EnsembleDisks {

    static final UUID SHOP = UUID.nameUUIDFromBytes(new byte[] {1});

    /** The ensemble's own directory has the number 0. */
    private final Map<Integer, SimulatedDisk> disks = new TreeMap<>(Map.of(0, new SimulatedDisk()));

    @Override
    public SimulatedDisk ensemble() {
        return Objects.requireNonNull(disks.get(0));
    }

    @Override
    public SimulatedDisk member(int id) {
        if (!ensemble().list().contains(EnsembleDirectory.memberName(id))) {
            ensemble().put(EnsembleDirectory.memberName(id), new byte[0]);
            disks.put(id, new SimulatedDisk());
        }
        return Objects.requireNonNull(disks.get(id));
    }

    @Override
    public LogLimits limits() {
        return SteppedEnsemble.LIMITS;
    }

    /** Opens the directory as an ensemble in one process does. */
    EnsembleDirectory openWhole(int members) throws IOException {
        EnsembleDirectory directory = new EnsembleDirectory(this, members, () -> new UUID(1, 2), () -> true);
        directory.open();
        return directory;
    }

    /** Opens the directory as a member of the cluster {@link #SHOP} does. */
    EnsembleDirectory openOne(int members, boolean bootstrap) throws IOException {
        EnsembleDirectory directory = EnsembleDirectory.ofOneMember(this, members, SHOP, () -> bootstrap);
        directory.open();
        return directory;
    }

    /** Returns an unlocked copy that may lack all data that was not forced. */
    SimulatedDirectory afterPowerCut(long seed) {
        SimulatedDirectory after = new SimulatedDirectory();
        Random random = new Random(seed);
        disks.forEach((id, disk) -> after.disks.put(id, disk.afterPowerCut(random.nextLong())));
        return after;
    }

    /** Changes a byte of a member's first record. */
    void damage(int id) {
        member(id).flip("seg-0000000000000001", 530, 1);
    }
}
