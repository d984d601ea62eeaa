package io.quorate.embedded.internal.tree;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.CreateMode;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.TreeOp;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.tree.txn.ValidationResult;
import io.quorate.embedded.internal.tree.validation.Validator;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** An ensemble with one member. A test decides when the leader applies its proposals. */
public final class Fixture {

    public static final String ID = "0123456789abcdef0123456789abcdef";

    public final StateMachine state = new StateMachine();
    public final TreeLimits limits;
    public Validator validator;
    final ArrayDeque<Txn> proposals = new ArrayDeque<>();
    private final TxnCodec codec = new TxnCodec();
    private final Map<Long, Long> operations = new HashMap<>();
    private long openings;
    public long now = 1_000;

    public Fixture() {
        this(TreeLimits.DEFAULT);
    }

    public Fixture(TreeLimits limits) {
        this.limits = limits;
        this.validator = new Validator(state, limits);
    }

    public long nextIndex() {
        return state.appliedIndex() + proposals.size() + 1;
    }

    public ValidationResult judge(Request request) {
        ValidationResult verdict = validator.validate(request, nextIndex(), now);
        if (verdict instanceof Txn txn) {
            proposals.addLast(txn);
        }
        return verdict;
    }

    public void applyAll() {
        while (!proposals.isEmpty()) {
            Txn txn = TxnCodec.decode(ByteBuffer.wrap(codec.encode(proposals.removeFirst())));
            state.apply(state.appliedIndex() + 1, txn);
        }
    }

    /** Judges and applies a request, and returns the result. */
    public Result run(Request request) {
        ValidationResult verdict = judge(request);
        applyAll();
        if (verdict instanceof Txn txn) {
            return txn.result();
        }
        return verdict instanceof ValidationResult.Answer answer ? answer.result() : Result.Done.INSTANCE;
    }

    public long open() {
        long session = nextIndex();
        run(openRequest());
        return session;
    }

    /** Returns a request with a new password. With an old one, the leader would find the existing session. */
    public Request.OpenSession openRequest() {
        byte[] password =
                ByteBuffer.allocate(16).putLong(++openings).putLong(nextIndex()).array();
        return new Request.OpenSession(password, 10_000, "test");
    }

    public Request.Write write(long session, Commit.Builder commit) {
        long operation = operations.merge(session, 1L, Long::sum);
        return new Request.Write(session, operation, operation - 1, commit.build());
    }

    public Request.Enqueue enqueue(long session, String... keys) {
        List<Key> queues = Stream.of(keys).map(Key::of).toList();
        long operation = operations.merge(session, 1L, Long::sum);
        return new Request.Enqueue(session, operation, operation - 1, queues, "w", ID, Bytes.EMPTY);
    }

    public Request.Dequeue dequeue(long session, String ticket) {
        long operation = operations.merge(session, 1L, Long::sum);
        return new Request.Dequeue(session, operation, operation - 1, Key.of(ticket));
    }

    /** Returns a request that the leader numbers. */
    public Request.Batch create(long session, String path, CreateMode mode, long ttlMillis) {
        operations.merge(session, 1L, Long::sum);
        return new Request.Batch(
                session, 1, List.of(), List.of(new TreeOp.Create(path, null, mode, ttlMillis, AccessList.OPEN)));
    }

    public static Key key(String path) {
        return Key.of(path);
    }

    public static Commit.Builder commit() {
        return Commit.builder();
    }

    /** Sets the sequence counter of a node, without a transaction. */
    public void setSequence(String path, int sequence) {
        Objects.requireNonNull(state.tree.find(path)).childrenForChange().sequence = sequence;
    }
}
