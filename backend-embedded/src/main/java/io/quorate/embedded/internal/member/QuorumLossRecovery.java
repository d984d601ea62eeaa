package io.quorate.embedded.internal.member;

import io.quorate.Key;
import io.quorate.Op;
import io.quorate.embedded.internal.log.MemberStorage;
import io.quorate.embedded.internal.log.StorageConfig;
import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.DataDirLostException;
import io.quorate.embedded.internal.log.disk.EnsembleMismatchException;
import io.quorate.embedded.internal.log.disk.StorageException;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileWriter;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.tree.RecoveredClusterState;
import io.quorate.embedded.internal.tree.SnapshotWriter;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.embedded.internal.zab.RecordType;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Carries out {@code quorate recover} after the loss of a quorum: turns the data directory of one surviving, stopped
 * member (or of an ensemble in one process) into the start of a new cluster. The directory is locked while this object
 * is open. Not thread-safe.
 *
 * <p>The member installs its own state at a much larger index, like a snapshot from a leader. It is the only voter, and
 * the former voters may join with empty directories.
 */
public final class QuorumLossRecovery implements Closeable {

    private static final int CHUNK_BYTES = 1 << 20;
    private static final int READ_BYTES = 4 << 20;

    private final EnsembleDirectory directory;
    private final LongSupplier wallMillis;
    private final UUID cluster;
    private final int id;
    private final List<String> peers;
    private final boolean isOutdated;
    private final boolean lacksIdentity;
    private StateMachine state = new StateMachine();
    private LogPoint end = LogPoint.GENESIS;
    private long lastChangeMillis;
    private long highestRevision;

    private QuorumLossRecovery(EnsembleDirectory directory, LongSupplier wallMillis) throws IOException {
        this.directory = directory;
        this.wallMillis = wallMillis;
        this.cluster = directory.open();
        List<Integer> present = directory.startedMembers();
        // Several members mean an ensemble in one process. Its most recent log continues as member 1.
        this.id = present.size() == 1 ? present.get(0) : 1;
        this.peers = directory.peers();
        this.isOutdated = directory.isMarkedOutdated();
        this.lacksIdentity = directory.lacksIdentity();
    }

    /** Locks a directory and reads it. It repairs the traces of a crash as a start does, and changes nothing else. */
    public static QuorumLossRecovery open(EnsembleDisks disks, LongSupplier wallMillis) throws IOException {
        EnsembleDirectory directory = EnsembleDirectory.toRecover(disks);
        try {
            QuorumLossRecovery recovery = new QuorumLossRecovery(directory, wallMillis);
            recovery.readFurthest();
            return recovery;
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    /** Reads the state of the member with the most recent log. Skips damaged members, unless no other has data. */
    private void readFurthest() throws IOException {
        StorageException failure =
                new EnsembleMismatchException(directory.location() + " has no data; recover another member");
        for (int member : directory.startedMembers()) {
            try (MemberStorage storage = storage(member, true)) {
                if (storage.log().end().isAfter(end)) {
                    read(storage);
                }
            } catch (CorruptStorageException | DataDirLostException e) {
                failure = e;
            }
        }
        if (end.index() == 0) {
            throw failure;
        }
    }

    /** Opens the files of a member. Damage throws if {@code isOnlyCopy} is set; otherwise the files are set aside. */
    private MemberStorage storage(int member, boolean isOnlyCopy) throws IOException {
        return MemberStorage.open(
                directory.disks.member(member),
                new StorageConfig(cluster, member, isOnlyCopy, false, wallMillis, directory.disks.limits()));
    }

    /** Applies all records. The last ones may not have been committed, which their clients cannot know either. */
    private void read(MemberStorage storage) throws IOException {
        Optional<SnapshotInfo> snapshot = storage.newestSnapshot();
        state = snapshot.isPresent() ? DurableRecovery.load(storage, snapshot.get()) : new StateMachine();
        end = storage.log().end();
        while (state.appliedIndex() < end.index()) {
            storage.log()
                    .read(state.appliedIndex() + 1, end.index(), READ_BYTES)
                    .forEach(this::apply);
        }
        RecoveredClusterState examined = new RecoveredClusterState(state);
        highestRevision = examined.highestRevision();
        lastChangeMillis = Math.max(lastChangeMillis, examined.lastChangeMillis());
    }

    private void apply(LogRecord record) {
        Txn txn = record.type() == RecordType.TXN ? TxnCodec.decode(ByteBuffer.wrap(record.payload())) : new Txn.NoOp();
        state.apply(record.index(), txn);
        state.setMembership(state.membership().after(record));
        if (txn instanceof Txn.Write write) {
            lastChangeMillis = Math.max(lastChangeMillis, write.timeMillis());
        }
    }

    /** Returns the id of the member that the directory will belong to. */
    public int id() {
        return id;
    }

    /** Returns the name of the cluster, if a member has noted it. */
    public Optional<String> clusterName() {
        return peers.stream().findFirst();
    }

    /** Returns the known addresses of the old cluster's members. */
    public List<String> addresses() {
        return Stream.concat(
                        peers.stream().skip(1),
                        members().members().values().stream().map(MemberList.Entry::address))
                .filter(address -> !address.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns whether the member has learned that the cluster was recovered from another directory. */
    public boolean isOutdated() {
        return isOutdated;
    }

    /** Returns whether old members would take the recovered member for one of another cluster, and would not halt. */
    public boolean lacksIdentity() {
        return lacksIdentity;
    }

    /** Returns the number of nodes without the root. */
    public long entries() {
        return state.nodes() - 1;
    }

    /** Returns the largest revision that a client has seen in the survivor's state. */
    public long highestRevision() {
        return highestRevision;
    }

    /** Lists the keys directly below a key. */
    public List<Key> children(Key parent) {
        return RecoveredClusterState.children(state, parent);
    }

    /** Returns the time of the last write, in milliseconds of a leader's clock; 0 if none is known. */
    public long lastChangeMillis() {
        return lastChangeMillis;
    }

    /** Returns the members of the new cluster. */
    public MemberList members() {
        SortedMap<Integer, MemberList.Entry> members = new TreeMap<>();
        members.put(id, new MemberList.Entry(MemberList.Part.VOTER, "", ""));
        state.membership().members(directory.initialIds()).members().forEach((member, old) -> {
            MemberList.Part other = old.part() == MemberList.Part.OBSERVER ? old.part() : MemberList.Part.JOINING;
            members.put(
                    member,
                    new MemberList.Entry(member == id ? MemberList.Part.VOTER : other, old.address(), old.identity()));
        });
        SortedSet<Integer> banned = new TreeSet<>(state.membership().members().banned());
        banned.remove(id);
        return new MemberList(members, banned);
    }

    /**
     * Begins the new cluster. After a failure, the directory is either unchanged or refuses to start until it is
     * recovered again.
     *
     * @param index the first index of the new cluster, larger than {@link #highestRevision}
     */
    public void continueAt(long index, Op.Create auditRecord) throws IOException {
        // The empty map forgets which replacement disks the old cluster had admitted.
        MembershipState membership =
                new MembershipState(members(), Map.of(), state.membership().format());
        StateMachine first =
                new RecoveredClusterState(state).continueAt(index, wallMillis.getAsLong(), membership, auditRecord);
        try (MemberStorage storage = storage(id, false)) {
            long epoch = Math.max(end.epoch(), storage.meta().acceptedEpoch()) + 1;
            // No log leads to this point, so the digest of the state stands in for the hash of the history.
            SnapshotInfo info = new SnapshotInfo(new LogPoint(epoch, index, first.digest()), first.digest());
            try (SnapshotFileWriter file = storage.beginReceiving(info)) {
                write(first, file);
                // Mark the directory before the first change to the old data. It cannot start until endRecovery.
                directory.beginRecovery(index);
                storage.noteFormat(membership.format());
                // The log must not end in an epoch that the member has not accepted. Leader 0 is an unknown one.
                storage.accept(new EpochPromise(epoch, 0, 0, true));
                storage.install(file);
            }
            storage.markResynchronized();
        }
        directory.endRecovery(id, index);
    }

    private static void write(StateMachine state, SnapshotFileWriter file) throws IOException {
        try (SnapshotWriter snapshot = state.beginSnapshot()) {
            while (!snapshot.isEnded()) {
                snapshot.advance(CHUNK_BYTES);
                for (byte[] chunk : snapshot.take()) {
                    if (chunk.length > 0) {
                        SnapshotChunks.write(file, chunk);
                    }
                }
            }
            file.finish();
        } catch (IOException | RuntimeException e) {
            file.abandon();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
