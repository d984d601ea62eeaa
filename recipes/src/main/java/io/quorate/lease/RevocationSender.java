package io.quorate.lease;

import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.recipe.AuditedAction;
import io.quorate.recipe.Failures;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Implements {@link Contended#requestRevocation}: lists the holders of one queue, and stores a {@link Revocation} entry
 * that asks them to release. Confined to the session's event loop.
 *
 * <p>A queue has at most one such entry, which the holders watch and which ends with the requester's session. It names
 * the token of the last holder, and applies to all holders up to that token.
 */
final class RevocationSender {

    private final Session session;
    private final Key queue;
    private final AuditedAction action;
    private final Supplier<CompletableFuture<QueueView>> listing;

    RevocationSender(Session session, Key queue, AuditedAction action, Supplier<CompletableFuture<QueueView>> listing) {
        this.session = session;
        this.queue = queue;
        this.action = action;
        this.listing = listing;
    }

    /** Asks the holders up to a token, and returns their number. Starts again if {@link #write} returns false. */
    CompletableFuture<Integer> send(String requestedBy, String reason, long lastToken) {
        return listing.get().thenCompose(view -> {
            List<Contender> holders = view.holders().stream()
                    .filter(holder -> holder.token() <= lastToken)
                    .toList();
            if (holders.isEmpty()) {
                return CompletableFuture.completedFuture(0);
            }
            Revocation revocation =
                    new Revocation(holders.get(holders.size() - 1).token(), requestedBy, reason);
            return removeForeignRequest()
                    .thenCompose(removed -> write(revocation, false))
                    .thenCompose(done -> done
                            ? CompletableFuture.completedFuture(holders.size())
                            : send(requestedBy, reason, lastToken));
        });
    }

    /**
     * Removes a request of another session. An update keeps the owner of an entry, so a request written over it would
     * end with that session, which may be that of a killed process. Tries once, so that many requesters do not keep
     * each other busy.
     */
    private CompletableFuture<Void> removeForeignRequest() {
        return session.get(Revocation.key(queue), Read.LATEST)
                .thenCompose(found -> found.filter(request -> !session.id().equals(request.owner()))
                        .map(request -> session.commit(
                                        Commit.builder().delete(request).build())
                                .thenAccept(done -> {})
                                .exceptionallyCompose(
                                        Failures.ifOutdated(() -> CompletableFuture.completedFuture(null))))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    /**
     * Writes the request. Returns false if the queue, or the request to overwrite, was deleted meanwhile.
     *
     * @param over whether to update an existing request. The first attempt creates the entry instead
     */
    private CompletableFuture<Boolean> write(Revocation revocation, boolean over) {
        Key key = Revocation.key(queue);
        Commit.Builder commit = Commit.builder().guard(Guard.exists(queue));
        return action.commit(
                        session,
                        over
                                ? commit.update(key, revocation.toBytes()).build()
                                : commit.createOwned(key, revocation.toBytes()).build())
                .handle((result, failure) -> Optional.ofNullable(failure).map(Failures::of))
                .thenCompose(failure -> {
                    if (failure.isEmpty()) {
                        return CompletableFuture.completedFuture(true);
                    }
                    if (CommitFailedException.Reason.KEY_EXISTS.isReasonOf(failure.get()) && !over) {
                        return write(revocation, true);
                    }
                    boolean changed = CommitFailedException.Reason.NO_SUCH_KEY.isReasonOf(failure.get())
                            || CommitFailedException.Reason.GUARD_FAILED.isReasonOf(failure.get());
                    return changed
                            ? CompletableFuture.completedFuture(false)
                            : CompletableFuture.failedFuture(failure.get());
                });
    }
}
