package io.quorate.embedded.internal.tree;

import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.tree.txn.ValidationResult;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A session in the replicated state, with its nodes and the answers that its client has not acknowledged. A repeated
 * operation gets its stored answer, and is not applied twice. Confined to the member's thread.
 *
 * <p>The answers are in two ring buffers, indexed by operation number, whose length is a power of two. A plain success
 * is stored as {@code null}, because the garbage collector would have to track a reference.
 */
public final class SessionRecord {

    /** The id of the session. */
    public final long id;
    /** The transaction that opened the session. */
    public final Txn.OpenSession opening;

    final long identityHash;
    final Set<Znode> ephemerals = new LinkedHashSet<>();

    long ephemeralPathBytes;

    /** The sum of the hashes of the stored answers. */
    private long answersHash;

    /** The number of the last snapshot that contains this session. */
    int snapshot;

    private long acknowledged;
    private long lastOperation;
    private long[] indexes = new long[4];

    /** The results, with {@code null} for {@link Result.Done}. */
    private @Nullable Result[] results = new Result[indexes.length];

    /** Creates a session whose client has acknowledged all its operations so far. */
    SessionRecord(long id, Txn.OpenSession opening, long acknowledged) {
        this.id = id;
        this.opening = opening;
        this.identityHash = Digest.identity(opening.password(), opening.ownerName());
        this.acknowledged = acknowledged;
        this.lastOperation = acknowledged;
    }

    /** Returns the same as {@link Digest#session}, without a pass over the answers. */
    long hash() {
        return Digest.withoutAnswers(this) + answersHash;
    }

    /** Returns the number of the last operation whose answer the client has acknowledged. */
    public long acknowledged() {
        return acknowledged;
    }

    /** Returns the number of the last operation that was applied. */
    public long lastOperation() {
        return lastOperation;
    }

    /** Returns how many nodes the session owns. */
    public int ephemeralCount() {
        return ephemerals.size();
    }

    /** Returns the total size of the paths of the nodes that the session owns. */
    public long ephemeralPathBytes() {
        return ephemeralPathBytes;
    }

    /** Returns the paths of the nodes that this session owns. */
    public List<String> ephemeralPaths() {
        return ephemerals.stream().map(Znode::path).toList();
    }

    /** Returns the answer of an operation, or empty if the operation is unknown or acknowledged. */
    Optional<ValidationResult.Answer> answer(long operation) {
        return operation <= acknowledged || operation > lastOperation
                ? Optional.empty()
                : Optional.of(new ValidationResult.Answer(index(operation), result(operation)));
    }

    /** Returns the index of an operation that is not acknowledged. */
    long index(long operation) {
        return indexes[slot(operation, indexes.length)];
    }

    /** Returns the result of an operation that is not acknowledged. */
    Result result(long operation) {
        Result result = results[slot(operation, indexes.length)];
        return result == null ? Result.Done.INSTANCE : result;
    }

    /** Stores the answer of the next operation. */
    void addAnswer(long index, Result result) {
        if (lastOperation - acknowledged == indexes.length) {
            grow();
        }
        int slot = slot(++lastOperation, indexes.length);
        indexes[slot] = index;
        results[slot] = result instanceof Result.Done ? null : result;
        answersHash += Digest.answer(this, lastOperation);
    }

    /** Forgets the answers up to an operation. */
    void acknowledge(long operation) {
        while (acknowledged < operation) {
            answersHash -= Digest.answer(this, acknowledged + 1);
            results[slot(++acknowledged, indexes.length)] = null;
        }
    }

    private void grow() {
        int length = 2 * indexes.length;
        long[] moreIndexes = new long[length];
        @Nullable Result[] moreResults = new Result[length];
        for (long operation = acknowledged + 1; operation <= lastOperation; operation++) {
            moreIndexes[slot(operation, length)] = index(operation);
            moreResults[slot(operation, length)] = results[slot(operation, indexes.length)];
        }
        indexes = moreIndexes;
        results = moreResults;
    }

    private static int slot(long operation, int length) {
        return (int) operation & (length - 1);
    }

    /** Loads what a write needs, see {@link Prefetcher}. */
    long touch() {
        int slot = slot(lastOperation, indexes.length);
        return opening.timeMillis() + indexes[slot] + ephemerals.size() + (results[slot] == null ? 0 : 1);
    }

    SessionView view() {
        return new SessionView(id, opening.timeoutMillis(), opening.ownerName(), ephemerals.size());
    }
}
