package io.quorate.backup.internal;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.spi.Generation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Applies many operations in order, with several commits in flight.
 *
 * <p>Each commit deletes the sequence entry that the commit before it has created, and creates the next one. So a
 * commit cannot overtake one that failed. Each commit also requires the entry of its run, which a later restore deletes
 * to stop this one. All these entries are children of the generation's entry.
 *
 * <p>Other programs may write to the namespace meanwhile, such as a ZooKeeper client that connects and creates its
 * parents. The chain therefore adapts an operation that finds another state than expected.
 */
final class CommitChain {

    private static final int MAX_IN_FLIGHT = 16;
    private static final int MAX_BYTES = 200 << 10;
    private static final long BYTES_PER_OPERATION = 100;

    /** The guard, and the two operations on sequence entries. */
    private static final int OWN_PARTS = 3;

    private static final int OWN_OPERATIONS = 2;
    private static final int MAX_REFUSALS = 20;
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    /** Operations that one commit applies. */
    private static final class Batch {
        final long sequence;
        final List<Op> ops = new ArrayList<>();

        /** The keys that the commit may change, including the parents that it may have to create. */
        final Set<Key> keys = new HashSet<>();

        CompletableFuture<CommitResult> result = new CompletableFuture<>();
        long bytes;

        Batch(long sequence) {
            this.sequence = sequence;
        }
    }

    private final OpenNamespace target;
    private final String run;
    private final Deque<Batch> inFlight = new ArrayDeque<>();

    /** The last entry that the open batch creates below each parent. */
    private final Map<Key, Entry> lastChildren = new HashMap<>();

    /** The batch that collects operations, and has not been sent yet. */
    private Batch open = new Batch(0);

    /** How often in a row the backend was unavailable. */
    private int refusals;

    /** Creates a chain whose name no earlier one in the namespace had. */
    CommitChain(OpenNamespace target, String run) {
        this.target = target;
        this.run = run;
    }

    /** Adds the creation of the chain's own entries to a commit. */
    Commit.Builder begin(Commit.Builder commit) {
        return commit.create(runKey(), null).create(sequenceKey(0), null);
    }

    /** Returns whether a child of the generation's entry is that of a run. */
    static boolean isRun(Key key) {
        return key.name().startsWith("run-");
    }

    static boolean isSequenceKey(Key key) {
        return key.name().startsWith("step-");
    }

    Key runKey() {
        return Generation.KEY.child("run-" + run);
    }

    private Key sequenceKey(long sequence) {
        return Generation.KEY.child("step-" + run + "-" + sequence);
    }

    /**
     * Creates an entry. A backend lists siblings by creation, but those of one commit by their keys. So an entry whose
     * key sorts before that of an older sibling begins a new commit.
     */
    void create(Entry entry) throws InterruptedException {
        Key parent = entry.key().parent().orElseThrow();
        Entry sibling = lastChildren.get(parent);
        if (sibling != null && sibling.key().compareTo(entry.key()) > 0) {
            send();
        }
        add(new Op.Create(entry.key(), entry.value(), Op.Lifetime.PERSISTENT), entry.value());
        lastChildren.put(parent, entry);
    }

    void update(Entry entry) throws InterruptedException {
        add(new Op.Update(entry.key(), entry.value(), Op.ANY_REVISION), entry.value());
    }

    void delete(Key key) throws InterruptedException {
        add(new Op.Delete(key, Op.ANY_REVISION), null);
    }

    private void add(Op op, @Nullable Bytes value) throws InterruptedException {
        long bytes = BYTES_PER_OPERATION + op.key().sizeInBytes() + (value == null ? 0 : value.size());
        // A commit may change a key only once.
        if (open.keys.contains(op.key())
                || open.keys.size() + OWN_PARTS >= target.session.capabilities().maxCommitSize()
                || open.bytes + bytes > MAX_BYTES) {
            send();
        }
        open.keys.add(op.key());
        for (Key key = op.key();
                op instanceof Op.Create && !key.isRoot();
                key = key.parent().orElseThrow()) {
            open.keys.add(key);
        }
        open.ops.add(op);
        open.bytes += bytes;
    }

    /** Waits until all operations are applied. */
    void flush() throws InterruptedException {
        send();
        while (!inFlight.isEmpty()) {
            awaitOldest();
        }
    }

    /** Prevents the commits that the backend has not sent yet. Closing the session would still send them. */
    void abandon() {
        inFlight.forEach(batch -> batch.result.cancel(false));
    }

    private void send() throws InterruptedException {
        if (open.ops.isEmpty()) {
            return;
        }
        while (inFlight.size() == MAX_IN_FLIGHT) {
            awaitOldest();
        }
        commit(open);
        inFlight.add(open);
        open = new Batch(open.sequence + 1);
        lastChildren.clear();
    }

    private void commit(Batch batch) {
        Commit.Builder commit = Commit.builder()
                .guard(Guard.exists(runKey()))
                .delete(sequenceKey(batch.sequence))
                .create(sequenceKey(batch.sequence + 1), null);
        batch.ops.forEach(commit::op);
        batch.result = target.session.commit(commit.build());
    }

    /**
     * Waits for the oldest commit. If it fails, all later ones fail too, because their sequence entries are missing.
     * This method then waits for them, and sends all again.
     */
    private void awaitOldest() throws InterruptedException {
        Batch oldest = inFlight.element();
        try {
            target.await("writing entries", oldest.result::copy);
            inFlight.remove();
            refusals = 0;
            return;
        } catch (CommitFailedException e) {
            adapt(oldest, e);
        } catch (BackendUnavailableException e) {
            if (e.reason() == BackendUnavailableException.Reason.STORAGE_FULL || ++refusals > MAX_REFUSALS) {
                throw e;
            }
            target.pause(RETRY_DELAY);
        }
        for (Batch failed : inFlight) {
            target.await("writing entries", () -> failed.result.handle((done, failure) -> true));
        }
        inFlight.forEach(this::commit);
    }

    private static void adapt(Batch batch, CommitFailedException failure) {
        // A failure of the guard or of a sequence entry gives a negative index: another run has taken over.
        int index = failure.index() - OWN_OPERATIONS;
        if (index < 0) {
            throw OpenNamespace.takenOver();
        }
        Op op = batch.ops.get(index);
        CommitFailedException.Reason reason = failure.reason();
        switch (op) {
            case Op.Create create
            when reason == CommitFailedException.Reason.KEY_EXISTS ->
                batch.ops.set(index, new Op.Update(op.key(), create.value(), Op.ANY_REVISION));
            case Op.Update update
            when reason == CommitFailedException.Reason.NO_SUCH_KEY ->
                batch.ops.set(index, new Op.Create(op.key(), update.value(), Op.Lifetime.PERSISTENT));
            case Op.Delete _
            when reason == CommitFailedException.Reason.HAS_CHILDREN ->
                batch.ops.set(index, new Op.Update(op.key(), null, Op.ANY_REVISION));
            case Op.Delete _ -> batch.ops.remove(index);
            default -> throw failure;
        }
    }
}
