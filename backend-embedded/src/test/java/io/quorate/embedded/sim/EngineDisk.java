package io.quorate.embedded.sim;

import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.member.RecordedImage;
import io.quorate.embedded.internal.member.RuntimeFlaw;
import io.quorate.embedded.internal.member.SteppedStore;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A simulated member's disk with its faults, the data that must be on it, and the member's earlier disks. */
final class EngineDisk implements DurableImage {

    private static final long UNLIMITED = Long.MAX_VALUE / 4;

    private record Shelved(SimulatedDisk files, RecordedImage image) {}

    private final List<Shelved> shelf = new ArrayList<>();
    private SimulatedDisk files = new SimulatedDisk();
    private RecordedImage image = new RecordedImage();
    private SteppedStore.@Nullable Interrupted interrupted;
    private boolean rotten;
    private boolean failing;

    SimulatedDisk files() {
        return files;
    }

    /** Returns the record of the data that must be on the disk, which the storage keeps. */
    RecordedImage image() {
        return image;
    }

    /** Returns the operation that the last run left unfinished. */
    SteppedStore.@Nullable Interrupted interrupted() {
        return interrupted;
    }

    /** Returns whether data was lost that no recovery has noticed yet. */
    boolean isRotten() {
        return rotten;
    }

    // The life of the member.

    void mount(RuntimeFlaw flaw) {
        files.failForceWhen(() -> flaw != RuntimeFlaw.FAILED_FORCE_IGNORED && takeFailure());
        files.lieInForceWhen(() -> flaw == RuntimeFlaw.FAILED_FORCE_IGNORED && takeFailure());
        makeRoom();
        if (flaw == RuntimeFlaw.FILE_LEFT_OPEN) {
            files.leaveFilesOpen();
        }
    }

    private boolean takeFailure() {
        boolean fails = failing;
        failing = false;
        return fails;
    }

    void recovered() {
        interrupted = null;
        rotten = false;
    }

    void interrupted(SteppedStore.@Nullable Interrupted operation) {
        interrupted = operation;
    }

    void processDied() {
        files = files.afterProcessDeath();
    }

    void powerCut(long seed) {
        files = files.afterPowerCut(seed);
    }

    // Faults.

    void failNextForce() {
        failing = true;
    }

    void fill(long room) {
        files.limitTo(files.used() + room);
    }

    void makeRoom() {
        files.limitTo(UNLIMITED);
    }

    /** Ends the faults. */
    void heal() {
        failing = false;
        makeRoom();
    }

    /** Flips a bit while the member is down. Returns whether there was data to change. */
    boolean rot(SimRandom random) {
        List<String> names = files.list();
        if (names.isEmpty()) {
            return false;
        }
        String file = names.get(random.below(names.size()));
        int length = files.content(file).length;
        if (length == 0) {
            return false;
        }
        files.flip(file, random.below(length), 1 << random.below(8));
        rotten = true;
        return true;
    }

    // Other disks, for a member that is down.

    /** Replaces this disk by an empty one. */
    void replace() {
        shelve();
        files = new SimulatedDisk();
        rotten = true;
        interrupted = null;
    }

    /** Returns the number of earlier disks that may return. */
    int shelved() {
        return shelf.size();
    }

    /** Replaces this disk by an earlier one, and keeps this one. */
    void exchange(int which) {
        Shelved old = shelf.remove(which);
        shelve();
        files = old.files();
        image = old.image();
        rotten = false;
        interrupted = null;
    }

    /** Keeps the disk, unless its content is unknown or empty. */
    private void shelve() {
        if (!rotten && interrupted == null && image.disk() != 0) {
            shelf.add(new Shelved(files, image.copy()));
        }
    }

    /**
     * Returns the newest earlier disk if it is newer than the current one, whose data may then be obsolete; otherwise
     * -1.
     */
    int newer() {
        int newest = -1;
        long number = image.disk();
        for (int i = 0; i < shelf.size(); i++) {
            if (shelf.get(i).image().disk() > number) {
                newest = i;
                number = shelf.get(i).image().disk();
            }
        }
        return newest;
    }

    // The data after a power failure.

    @Override
    public EpochPromise promise() {
        return image.promise();
    }

    @Override
    public long disk() {
        return image.disk();
    }

    @Override
    public LogPoint base() {
        return image.base();
    }

    @Override
    public LogPoint snapshot() {
        return image.snapshot();
    }

    @Override
    public LogPoint end() {
        return image.end();
    }

    @Override
    public List<LogRecord> records() {
        return image.records();
    }

    @Override
    public LogRecord record(long index) {
        return image.record(index);
    }

    @Override
    public long hashAt(long index) {
        return image.hashAt(index);
    }
}
