package io.quorate.embedded.internal.tree.codec;

import io.quorate.embedded.internal.tree.txn.Hashes;
import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a leader's answers: the results that are part of the replicated state, and the refusals that are not. An
 * answer begins with one of the first five codes. After {@code KNOWN}, a stored result follows with one of the other
 * codes. All codes are part of the wire format or the log. Stateless.
 */
public final class AnswerCodec {

    private static final int KNOWN = 0;
    private static final int SESSION_GONE = 1;
    private static final int OUT_OF_ORDER = 2;
    private static final int FORGOTTEN = 3;
    private static final int MOVED = 4;

    private static final int DONE = 0;
    private static final int CREATED = 1;
    private static final int DEQUEUED = 2;
    private static final int FAILED = 3;
    private static final int LIMIT_EXCEEDED = 4;

    /** The created nodes are those that the changes create for the session. */
    private static final int CREATED_AS_CHANGED = 5;

    private AnswerCodec() {}

    /** Writes a result. */
    public static void write(BinaryOutput output, Result result) {
        switch (result) {
            case Result.SessionGone _ -> output.octet(SESSION_GONE);
            case Result.OutOfOrder outOfOrder -> {
                output.octet(OUT_OF_ORDER);
                output.number(outOfOrder.expected());
            }
            case Result.Forgotten _ -> output.octet(FORGOTTEN);
            case Result.Moved _ -> output.octet(MOVED);
            default -> {
                output.octet(KNOWN);
                writeResult(output, result);
            }
        }
    }

    /** Reads a result. */
    public static Result read(BinaryInput input) {
        int type = input.octet();
        return switch (type) {
            case KNOWN -> readResult(input);
            case SESSION_GONE -> new Result.SessionGone();
            case OUT_OF_ORDER -> new Result.OutOfOrder(input.positive());
            case FORGOTTEN -> new Result.Forgotten();
            case MOVED -> new Result.Moved();
            default -> throw new MalformedDataException("no answer has the type " + type);
        };
    }

    // ---- results that are part of the replicated state

    public static void writeResult(BinaryOutput output, Result result) {
        switch (result) {
            case Result.Done _ -> output.octet(DONE);
            case Result.Created created -> {
                output.octet(CREATED);
                output.number(created.paths().size());
                created.paths().forEach(output::text);
            }
            case Result.Dequeued dequeued -> {
                output.octet(DEQUEUED);
                output.flag(dequeued.existed());
            }
            case Result.Failed failed -> {
                output.octet(FAILED);
                output.octet(failed.reason().number());
                output.number(failed.position());
            }
            case Result.LimitExceeded exceeded -> {
                output.octet(LIMIT_EXCEEDED);
                output.octet(exceeded.limit().number());
                output.number(exceeded.position());
                output.number(exceeded.bound());
                output.number(exceeded.actual());
            }
            default -> throw new IllegalArgumentException("not part of the state: " + result);
        }
    }

    /** Writes the result of some changes, whose paths it need not repeat. */
    static void writeResult(BinaryOutput output, Result result, List<NodeChange> changes) {
        if (result instanceof Result.Created created && created.paths().equals(ownedBySession(changes))) {
            output.octet(CREATED_AS_CHANGED);
        } else {
            writeResult(output, result);
        }
    }

    private static List<String> ownedBySession(List<NodeChange> changes) {
        List<String> paths = new ArrayList<>(1);
        for (NodeChange change : changes) {
            if (change instanceof NodeChange.Created created && created.kind() == NodeKind.EPHEMERAL) {
                paths.add(created.path());
            }
        }
        return paths;
    }

    /** Reads the result of some changes. */
    static Result readResult(BinaryInput input, List<NodeChange> changes) {
        int type = input.octet();
        if (type != CREATED && type != CREATED_AS_CHANGED) {
            return readResult(input, type);
        }
        List<String> owned = ownedBySession(changes);
        if (type == CREATED_AS_CHANGED && !owned.isEmpty() && owned.size() <= TreeLimits.HARD_COMMIT_SIZE) {
            return new Result.Created(owned);
        }
        Result result = readResult(input, type);
        if (result instanceof Result.Created created && created.paths().equals(owned)) {
            // Each transaction has exactly one form, and the encoder would have written CREATED_AS_CHANGED.
            throw new MalformedDataException("a result repeats its changes");
        }
        return result;
    }

    public static Result readResult(BinaryInput input) {
        return readResult(input, input.octet());
    }

    private static Result readResult(BinaryInput input, int type) {
        return switch (type) {
            case DONE -> Result.Done.INSTANCE;
            case CREATED -> readCreated(input);
            case DEQUEUED -> new Result.Dequeued(input.flag());
            case FAILED ->
                new Result.Failed(input.constant(Result.Reason.values(), "reason"), input.count(Integer.MAX_VALUE));
            case LIMIT_EXCEEDED ->
                new Result.LimitExceeded(
                        input.constant(LimitKind.values(), "limit"),
                        input.count(Integer.MAX_VALUE),
                        input.number(),
                        input.number());
            default -> throw new MalformedDataException("no result has the type " + type);
        };
    }

    private static Result readCreated(BinaryInput input) {
        List<String> paths = input.list(TreeLimits.HARD_COMMIT_SIZE, BinaryInput::path);
        if (paths.isEmpty()) {
            throw new MalformedDataException("a result must name the created nodes");
        }
        return new Result.Created(paths);
    }

    /** Hashes a result that is part of the replicated state. */
    public static long hash(Result result) {
        if (result instanceof Result.Done) {
            return DONE;
        }
        if (result instanceof Result.Created created) {
            long hash = CREATED;
            for (String path : created.paths()) {
                hash = Hashes.text(hash, path);
            }
            return hash;
        }
        if (result instanceof Result.Dequeued dequeued) {
            return Hashes.mix(DEQUEUED * 31L + (dequeued.existed() ? 1 : 0));
        }
        if (result instanceof Result.Failed failed) {
            return Hashes.mix(((FAILED * 31L + failed.reason().number()) << 32) + failed.position());
        }
        Result.LimitExceeded exceeded = (Result.LimitExceeded) result;
        long limit = Hashes.mix(((LIMIT_EXCEEDED * 31L + exceeded.limit().number()) << 32) + exceeded.position());
        return Hashes.mix(Hashes.mix(limit + exceeded.bound()) + exceeded.actual());
    }
}
