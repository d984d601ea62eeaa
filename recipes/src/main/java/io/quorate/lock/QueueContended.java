package io.quorate.lock;

import static io.quorate.internal.Printable.printable;

import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.lease.Claim;
import io.quorate.lease.Contended;
import io.quorate.lease.Contender;
import io.quorate.lease.GrantRule;
import io.quorate.lease.GrantRule.Decision;
import io.quorate.lease.GrantRule.QueueState;
import io.quorate.lease.QueueSetting;
import io.quorate.lease.QueueView;
import io.quorate.lease.Revocation;
import io.quorate.lease.TicketNote;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Listing;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.TicketName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A recipe whose holders and waiters are the tickets of one queue. */
class QueueContended implements Contended {

    final RecipeContext context;

    private final String name;
    private final String what;
    private final Key queue;
    private final @Nullable QueueSetting setting;
    private final Function<String, Claimed> claims;

    /**
     * The meaning of a ticket's label.
     *
     * @param rule the rule by which it is granted
     * @param mode which others it excludes
     * @param permits how many permits it takes
     */
    record Claimed(GrantRule rule, Contender.Mode mode, int permits) {

        /** The only holder. */
        static final Claimed EXCLUSIVE = new Claimed(GrantRule.FIRST_ONLY, Contender.Mode.EXCLUSIVE, 1);
    }

    /**
     * Creates the recipe of a claim to one queue.
     *
     * @param claims reads a label
     */
    QueueContended(RecipeContext context, Claim claim, Function<String, Claimed> claims) {
        this.context = context;
        this.name = claim.name();
        this.what = claim.what();
        this.queue = claim.queues().get(0);
        this.setting = claim.setting();
        this.claims = claims;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final QueueView view() throws InterruptedException {
        return context.await("listing the queue of " + what, this::listing);
    }

    @Override
    public final CompletableFuture<QueueView> viewAsync() {
        return context.onCallbackExecutor(listing());
    }

    @Override
    public final int requestRevocation(String reason) throws InterruptedException {
        checkReason(reason);
        return context.awaitChange(
                "asking the holders of " + what + " to let go",
                "it does no harm to ask again",
                () -> requesting(reason));
    }

    @Override
    public final CompletableFuture<Integer> requestRevocationAsync(String reason) {
        checkReason(reason);
        return context.onCallbackExecutor(requesting(reason));
    }

    @Override
    public final String toString() {
        return printable(what);
    }

    private static void checkReason(String reason) {
        if (reason.length() > MAX_REASON) {
            throw new IllegalArgumentException(
                    "the reason must have at most " + MAX_REASON + " characters, but has " + reason.length());
        }
    }

    /** Reads the queue. The future completes on the event loop. */
    final CompletableFuture<QueueView> listing() {
        return context.call(this::list);
    }

    private CompletableFuture<Integer> requesting(String reason) {
        return context.call(session -> request(session, reason));
    }

    private CompletableFuture<QueueView> list(Session session) {
        CompletableFuture<Optional<Entry>> known = setting == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : session.get(setting.key(), Read.SYNCED);
        return session.list(queue, Listing.Content.ENTRIES, Read.SYNCED)
                .thenCombine(known, (listing, found) -> view(listing.entries(), found, claims));
    }

    /**
     * Tells the holders of a queue from the waiters.
     *
     * @param entries the children of the queue, in order
     * @param known the setting on which the rule depends, if there is one
     */
    static QueueView view(List<Entry> entries, Optional<Entry> known, Function<String, Claimed> claims) {
        List<QueueEntry> ahead = new ArrayList<>();
        Set<QueueEntry> sharing = new HashSet<>();
        List<Contender> holders = new ArrayList<>();
        List<Contender> waiters = new ArrayList<>();
        for (Entry entry : entries) {
            Optional<TicketName> ticket = TicketName.parse(entry.key().name());
            if (ticket.isEmpty()) {
                continue;
            }
            QueueEntry place = new QueueEntry(entry.key(), ticket.get());
            Claimed claimed = claims.apply(place.label());
            boolean holds = claimed.rule().evaluate(new QueueState(ahead, sharing, known)) instanceof Decision.Turn;
            (holds ? holders : waiters).add(TicketNote.contender(entry, claimed.mode(), claimed.permits()));
            ahead.add(place);
            if (TicketNote.of(entry.value()).sharing()) {
                sharing.add(place);
            }
        }
        return new QueueView(holders, waiters);
    }

    /** Asks the holders; asks again if they have changed meanwhile, or if another request came in between. */
    private CompletableFuture<Integer> request(Session session, String reason) {
        return list(session).thenCompose(view -> {
            List<Contender> holders = view.holders();
            if (holders.isEmpty()) {
                return CompletableFuture.completedFuture(0);
            }
            long upTo = holders.get(holders.size() - 1).token();
            Revocation revocation = new Revocation(upTo, context.ownerName(), reason);
            return removeForeignRequest(session)
                    .thenCompose(removed -> write(session, revocation, false))
                    .thenCompose(done ->
                            done ? CompletableFuture.completedFuture(holders.size()) : request(session, reason));
        });
    }

    /**
     * Removes a request of another session. A request written over it would end with that session, which may be that of
     * a killed process. Tries once, so that many requesters do not keep each other busy.
     */
    private CompletableFuture<Void> removeForeignRequest(Session session) {
        return session.get(Revocation.key(queue), Read.LATEST)
                .thenCompose(found -> found.filter(request -> !session.id().equals(request.owner()))
                        .map(request -> session.commit(
                                        Commit.builder().delete(request).build())
                                .thenAccept(done -> {})
                                .exceptionallyCompose(
                                        Failures.ifOutdated(() -> CompletableFuture.completedFuture(null))))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    /** Writes the request, over another one if there is one; false if it appeared or vanished in this very moment. */
    private CompletableFuture<Boolean> write(Session session, Revocation revocation, boolean over) {
        Key key = Revocation.key(queue);
        Commit.Builder commit = Commit.builder().guard(Guard.exists(queue));
        return session.commit(
                        over
                                ? commit.update(key, revocation.toBytes()).build()
                                : commit.createOwned(key, revocation.toBytes()).build())
                .handle((result, failure) -> Optional.ofNullable(failure).map(Failures::of))
                .thenCompose(failure -> {
                    if (failure.isEmpty()) {
                        return CompletableFuture.completedFuture(true);
                    }
                    if (CommitFailedException.Reason.KEY_EXISTS.isReasonOf(failure.get()) && !over) {
                        return write(session, revocation, true);
                    }
                    boolean changed = CommitFailedException.Reason.NO_SUCH_KEY.isReasonOf(failure.get())
                            || CommitFailedException.Reason.GUARD_FAILED.isReasonOf(failure.get());
                    return changed
                            ? CompletableFuture.completedFuture(false)
                            : CompletableFuture.failedFuture(failure.get());
                });
    }
}
