package io.quorate.recipe;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.ForAuthors;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.SessionExpiredException;
import io.quorate.TooLargeException;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * An action that leaves a record in the {@link AuditLog}. None of its strings may contain a secret. Immutable. Futures
 * complete on the session's event loop.
 */
@ForAuthors
public final class AuditedAction {

    private static final Logger log = EscapingLogger.of(AuditedAction.class);

    private final AuditLog audit;

    /** False for a routine action of application code, which leaves no record. */
    private final boolean isRecorded;

    private final String action;
    private final String target;
    private final String replaced;
    private final String reason;

    AuditedAction(AuditLog audit, boolean isRecorded, String action, String target, String replaced, String reason) {
        this.audit = audit;
        this.isRecorded = isRecorded;
        this.action = requireNonNull(action, "action");
        this.target = requireNonNull(target, "target");
        this.replaced = requireNonNull(replaced, "replaced");
        this.reason = reason;
    }

    /** Returns this action with a description of the state that it replaces. */
    public AuditedAction replacing(String state) {
        return new AuditedAction(audit, isRecorded, action, target, state, reason);
    }

    /** Returns this action with its own reason. If that is empty, the operator's reason remains. */
    public AuditedAction because(String why) {
        return why.isEmpty() ? this : new AuditedAction(audit, isRecorded, action, target, replaced, why);
    }

    /**
     * Commits a change together with its record, after one read. Otherwise like {@link Session#commit}.
     *
     * <p>The log never prevents an action. If the backend refuses the record, for example because it is full, this
     * method commits the change alone and then tries to {@linkplain #recordSeparately record it separately}.
     */
    public CompletableFuture<CommitResult> commit(Session session, Commit change) {
        if (!isRecorded) {
            return Failures.commit(session, change);
        }
        CompletableFuture<CommitResult> result = new CompletableFuture<>();
        audit.makeRoom(session)
                .thenCompose(key -> send(session, withRecord(change, key), result))
                .exceptionallyCompose(failure -> mayBeCausedByRecord(Failures.cause(failure), change)
                        ? send(session, change, result)
                                .thenCompose(done ->
                                        write(session).exceptionally(this::warn).thenApply(any -> done))
                        : failedFuture(failure))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        result.complete(done);
                    } else {
                        result.completeExceptionally(Failures.cause(failure));
                    }
                });
        return result;
    }

    /**
     * Records an action that has already happened, such as the end of a session, in a commit of its own.
     *
     * @return false, after a warning in the client's log, if the backend did not confirm the record. It fails only with
     *     {@link SessionExpiredException}, so that {@link RecipeContext#call} repeats it on the next session
     */
    public CompletableFuture<Boolean> recordSeparately(Session session) {
        return !isRecorded
                ? completedFuture(true)
                : write(session)
                        .exceptionallyCompose(failure -> Failures.cause(failure) instanceof SessionExpiredException
                                ? failedFuture(failure)
                                : completedFuture(warn(failure)));
    }

    /**
     * Returns the operation that creates the record, for a tool that changes a backend's files without a session.
     *
     * @param id a number that no other call for this backend uses
     * @param children lists the keys directly below a key
     */
    public Op.Create toOperation(long id, Function<Key, List<Key>> children) {
        return creation(audit.keyAfter(children.apply(audit.parent()), Long.toString(id)));
    }

    private CompletableFuture<Boolean> write(Session session) {
        return audit.makeRoom(session)
                .thenCompose(
                        key -> session.commit(Commit.builder().op(creation(key)).build()))
                .thenApply(done -> true);
    }

    private boolean warn(Throwable failure) {
        log.warn(
                "The action '{}' on {} has happened, but the audit log may lack it: {}",
                action,
                target,
                Failures.cause(failure).getMessage());
        return false;
    }

    private Op.Create creation(Key key) {
        return new Op.Create(key, audit.format(action, target, replaced, reason), Op.Lifetime.PERSISTENT);
    }

    private Commit withRecord(Commit change, Key key) {
        List<Op> ops = new ArrayList<>(change.ops());
        ops.add(creation(key));
        return new Commit(change.guards(), ops);
    }

    /** Sends a commit unless the caller has given up, and cancels it when the caller does. */
    private static CompletableFuture<CommitResult> send(Session session, Commit commit, CompletableFuture<?> result) {
        if (result.isDone()) {
            return failedFuture(new CancellationException());
        }
        CompletableFuture<CommitResult> sent = Failures.commit(session, commit);
        result.whenComplete((done, failure) -> sent.cancel(false));
        return sent;
    }

    /**
     * Returns whether the change might succeed without its record, which is the operation after those of the change.
     * Each of these failures means that nothing was committed, so sending the change again is safe.
     */
    private static boolean mayBeCausedByRecord(Throwable failure, Commit change) {
        if (failure instanceof CommitFailedException failed) {
            return failed.reason() != CommitFailedException.Reason.GUARD_FAILED
                    && failed.index() == change.ops().size();
        }
        return BackendUnavailableException.Reason.STORAGE_FULL.isReasonOf(failure)
                || failure instanceof AccessDeniedException
                || failure instanceof TooLargeException
                || failure instanceof InvalidKeyException;
    }
}
