package io.quorate.internal.client;

import io.quorate.AuditRecord;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.SessionId;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.AuditedAction;
import io.quorate.recipe.CallSession;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Place;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of the client's {@code Admin} to the backend. Each future completes on a thread that must not
 * block, at the latest after the operation timeout or when the client closes. Cancelling it cancels the request. Safe
 * for use by many threads.
 */
public final class AdminRequests {

    private final ClientContext context;
    private final SessionSource sessions;

    AdminRequests(ClientContext context, SessionSource sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    /** Returns the requests of a named operator on the same client. */
    public AdminRequests forOperator(String name, String reason) {
        return new AdminRequests(context.forOperator(name, reason), sessions);
    }

    /** Returns the context in which the requests run. */
    public RecipeContext context() {
        return context;
    }

    /** Reads the audit log. */
    public CompletableFuture<List<AuditRecord>> auditLog() {
        return read("the audit log", () -> context.call(AuditLog::read));
    }

    /** Returns the backend of the client. */
    public Backend backend() {
        return sessions.backend();
    }

    /** Returns the options of the client's sessions. */
    public SessionOptions sessionOptions() {
        return sessions.options();
    }

    /** Describes the members or servers of the backend. */
    public CompletableFuture<BackendView> describe() {
        return read("the description of the backend", sessions::describe);
    }

    /**
     * Lists the names below the given keys.
     *
     * @param roots the keys above all names of each kind of recipe
     * @param catalog creates the result from the names, and whether they are complete
     */
    public <K, C> CompletableFuture<C> scan(
            Map<K, List<Key>> roots, BiFunction<Map<K, SortedSet<String>>, Boolean, C> catalog) {
        return read(
                "the catalog",
                () -> context.call(session -> new CatalogScan<>(session, roots, CatalogScan.LIMIT).run(catalog)));
    }

    /** Runs a survey of the client's place. */
    public CompletableFuture<Place> survey(BiFunction<Backend, Session, CompletableFuture<Place>> survey) {
        return read("the survey of the namespaces", () -> context.call(session -> survey.apply(backend(), session)));
    }

    /** Lists the open sessions of all clients. */
    public CompletableFuture<List<OpenSession>> sessions() {
        return read("the list of sessions", sessions::allSessions);
    }

    /** Deletes the ticket of an owner. The future completes with false if the ticket was gone. */
    public CompletableFuture<Boolean> evict(String owner, long token, Key ticket, List<Guard> guards) {
        AuditedAction action = context.auditLog()
                .action("evict", ticket.parent().orElse(ticket).toString())
                .replacing(owner + " with token " + token);
        Commit removal =
                new Commit(guards, Commit.builder().delete(ticket).build().ops());
        return change(
                "evicting " + owner,
                () -> CallSession.run(
                        context,
                        session -> action.commit(session, removal)
                                .thenApply(result -> true)
                                .exceptionallyCompose(failure ->
                                        CommitFailedException.Reason.NO_SUCH_KEY.isReasonOf(Failures.cause(failure))
                                                ? CompletableFuture.completedFuture(false)
                                                : CompletableFuture.failedFuture(failure))));
    }

    /** Deletes the entries of an unused name, see {@link NameDeletion}. */
    public CompletableFuture<Boolean> delete(
            String what, List<Key> roots, boolean isIdGenerator, @Nullable Duration rejoinTime) {
        return change("deleting " + what, new NameDeletion(context, what, roots, isIdGenerator, rejoinTime)::run);
    }

    /** Ends the session of any client. */
    public CompletableFuture<Void> endSession(SessionId session) {
        return change(
                "ending session " + session,
                () -> ownerOf(session)
                        .thenCompose(
                                owner -> sessions.endSession(session).thenCompose(ended -> recordEnd(session, owner))));
    }

    /**
     * Returns the owner name of a session for the audit record; empty if the session has ended. If the lookup fails,
     * returns the empty string, so that the operator can still end the session.
     */
    private CompletableFuture<Optional<String>> ownerOf(SessionId session) {
        return context.session()
                .thenCompose(own -> backend().sessions())
                // The list lacks even this client if the backend does not know its sessions.
                .thenApply(all -> all.isEmpty()
                        ? Optional.of("")
                        : all.stream()
                                .filter(open -> open.id().equals(session))
                                .findAny()
                                .map(open -> open.owner().orElse("")))
                .exceptionally(failure -> Optional.of(""))
                .thenCompose(known -> known.isEmpty()
                        ? CompletableFuture.completedFuture(known)
                        : listedOwnerOf(session).thenApply(listed -> listed.or(() -> known)));
    }

    /** Returns the name in the list of sessions, which also reads tickets: a backend may know only an address. */
    private CompletableFuture<Optional<String>> listedOwnerOf(SessionId session) {
        return sessions.allSessions()
                .thenApply(all -> all.stream()
                        .filter(open -> open.id().equals(session))
                        .findAny()
                        .flatMap(OpenSession::owner))
                .exceptionally(failure -> Optional.empty());
    }

    private CompletableFuture<Void> recordEnd(SessionId session, Optional<String> owner) {
        if (owner.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        AuditedAction action =
                context.auditLog().action("session end", session.toString()).replacing(owner.get());
        return context.call(action::recordSeparately).handle((recorded, failure) -> null);
    }

    private <T> CompletableFuture<T> read(String what, Supplier<CompletableFuture<T>> request) {
        return send(what, request, UnaryOperator.identity());
    }

    private <T> CompletableFuture<T> change(String what, Supplier<CompletableFuture<T>> request) {
        return send(
                what,
                request,
                cause -> new OutcomeUnknownException(
                        what + " was not confirmed and may have happened; it is safe to retry", cause));
    }

    /**
     * Sends a request, and cancels it if no answer arrives in time.
     *
     * @param unanswered turns the reason for the cancellation into the failure that the caller sees
     */
    private <T> CompletableFuture<T> send(
            String what, Supplier<CompletableFuture<T>> request, UnaryOperator<QuorateException> unanswered) {
        if (context.isClosed()) {
            return CompletableFuture.failedFuture(SessionSource.clientClosed());
        }
        CompletableFuture<T> answer = request.get();
        CompletableFuture<T> result = answer.copy();
        Duration timeout = context.operationTimeout();
        Subscription timer = context.schedule(
                timeout,
                () -> result.completeExceptionally(
                        unanswered.apply(new TimeoutExceededException(what, timeout, "the backend did not answer"))));
        // The timer ends with the client, but a request to the backend itself may not.
        Subscription closing = context.onCloseLast(() -> CompletableFuture.completedFuture(
                result.completeExceptionally(unanswered.apply(SessionSource.clientClosed()))));
        result.whenComplete((value, failure) -> {
            timer.close();
            closing.close();
            answer.cancel(false);
        });
        return result;
    }
}
