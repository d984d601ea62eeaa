package io.quorate.barrier;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.Backoff;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.PersistentWatch;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import io.quorate.recipe.Timer;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One party of a barrier, from its arrival until it has left.
 *
 * <p>A party takes a ticket. If that completes a round, it opens the round at once. If others have to arrive first, it
 * {@linkplain QuietWait waits quietly} for that. Otherwise it watches the queue, and so does each party that has
 * entered. After each change it decides from the state alone what to do next, and has at most one commit under way. Two
 * commits decide for all:
 *
 * <ul>
 *   <li>The last party to arrive opens the round, and the last one to end its work closes it. Both commits change the
 *       value of the queue on condition that the tickets of all parties exist.
 *   <li>A party that gives up deletes its ticket on condition that the value of the queue has not changed.
 * </ul>
 *
 * So if one party gives up, no other can enter or leave with it, and if the others have done so, it has as well. A
 * ticket that is missing from an open round breaks the round, whatever the reason.
 */
final class Party implements Arrival, PersistentWatch.Listener {

    /** The most time that is reserved for giving up with a certain outcome. */
    private static final Duration LONGEST_FAREWELL = Duration.ofSeconds(1);

    private enum Stage {
        ENTERING,
        WORKING,
        LEAVING,
        OVER
    }

    private final RecipeContext context;
    private final String barrier;
    private final Key queue;
    private final int parties;
    private final Duration atMost;
    private final SerialExecutor serialExecutor;
    private final PersistentWatch feed;
    private final BarrierProjection projection;
    private final Timer limit;
    private final Timer retry;
    private final Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));
    private final CompletableFuture<Arrival> entered = new CompletableFuture<>();
    private final CompletableFuture<Boolean> left = new CompletableFuture<>();
    private final Listeners<QuorateException> broken;
    private final AtomicBoolean isLeaving = new AtomicBoolean();
    private volatile Subscription registration = () -> {};

    // The following fields are confined to the flow.

    private Stage stage = Stage.ENTERING;
    private @Nullable Session session;
    private @Nullable CompletableFuture<List<Ticket>> request;
    private @Nullable Ticket ticket;
    private @Nullable BarrierState state;
    private @Nullable QuorateException obstacle;

    /** Whether the backend refuses to watch the queue, because it is at a limit. */
    private boolean isWatchRefused;

    private Subscription quiet = () -> {};
    private long batches;
    private boolean isCommitting;
    private boolean isWatching;

    /** The revision from which on a state shows what has become of the ticket. */
    private long known;

    /** The ticket that was there when this party began to follow the queue. */
    private @Nullable Ticket followedWith;

    /** The tickets of the round when this party first saw it. */
    private List<Entry> companions = List.of();

    /** Why the time limit of this stage was not enough, once it is over. */
    private @Nullable TimeoutExceededException late;

    Party(RecipeContext context, String barrier, Key queue, int parties, Duration atMost) {
        this.context = context;
        this.barrier = barrier;
        this.queue = queue;
        this.parties = parties;
        this.atMost = atMost;
        this.serialExecutor = new SerialExecutor("a party of " + barrier, Runnable::run);
        this.feed = new PersistentWatch(context, serialExecutor, queue, Watch.Scope.SUBTREE, this);
        this.projection = new BarrierProjection(queue);
        this.limit = new Timer(context, serialExecutor);
        this.retry = new Timer(context, serialExecutor);
        this.broken = new Listeners<>(barrier, new SerialExecutor(barrier, context.callbackExecutor()));
    }

    // ---- what the user does

    /** Begins to enter. A user who completes the future by other means gives up. */
    CompletableFuture<Arrival> enter() {
        entered.whenComplete((arrival, failure) -> abandonIf(failure));
        registration = context.onClose(() -> {
            serialExecutor.execute(() -> {
                // It goes with the session, together with those of all other parties of this client.
                ticket = null;
                end(new SessionClosedException(barrier + " was left, because its client was closed"));
            });
            return CompletableFuture.completedFuture(null);
        });
        serialExecutor.execute(() -> {
            limitStage(atMost, "entering ");
            context.session()
                    .whenComplete((live, failure) -> serialExecutor.execute(() -> {
                        session = live;
                        join();
                    }));
        });
        return entered;
    }

    @Override
    public boolean isBroken() {
        return broken.state() != null;
    }

    @Override
    public Subscription onBroken(Runnable callback) {
        requireNonNull(callback, "callback");
        return broken.add(cause -> callback.run());
    }

    @Override
    public void leave(Duration limitOfLeaving) throws InterruptedException {
        context.ensureNotInEventLoop();
        try {
            context.awaitChange(
                    "leaving " + barrier,
                    "do not rely on what the others did in this round",
                    limitOfLeaving,
                    () -> beginToLeave(limitOfLeaving));
        } catch (InterruptedException e) {
            // The interrupt may have come before this party began to leave.
            abandon();
            throw e;
        }
    }

    @Override
    public CompletableFuture<Void> leaveAsync(Duration limitOfLeaving) {
        CompletableFuture<Void> result =
                context.onCallbackExecutor(beginToLeave(limitOfLeaving).thenAccept(done -> {}));
        result.whenComplete((done, failure) -> abandonIf(failure));
        return result;
    }

    private CompletableFuture<Boolean> beginToLeave(Duration limitOfLeaving) {
        requireNonNull(limitOfLeaving, "atMost");
        if (isLeaving.compareAndSet(false, true)) {
            left.whenComplete((done, failure) -> abandonIf(failure));
            serialExecutor.execute(() -> {
                if (stage == Stage.WORKING) {
                    stage = Stage.LEAVING;
                    limitStage(limitOfLeaving, "leaving ");
                    act();
                }
            });
        }
        return left;
    }

    @Override
    public void abandon() {
        isLeaving.set(true);
        serialExecutor.execute(() -> end(new RoundBrokenException(barrier, "this party has abandoned it")));
    }

    private void abandonIf(@Nullable Throwable failure) {
        if (failure != null) {
            abandon();
        }
    }

    @Override
    public void close() {
        if (isLeaving.get()) {
            return;
        }
        try {
            leave(atMost);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RoundBrokenException(barrier, "this party was interrupted while it waited for the others");
        }
    }

    @Override
    public String toString() {
        return "arrival at " + barrier;
    }

    // ---- what the backend reports

    @Override
    public void onSession(Session opened) {
        session = opened;
        if (ticket == null) {
            join();
        }
    }

    @Override
    public void onBatch(WatchBatch batch) {
        obstacle = null;
        isWatchRefused = false;
        backoff.reset();
        batches++;
        state = projection.apply(batch);
        act();
    }

    @Override
    public void onUnavailable(QuorateException cause) {
        obstacle = cause;
        isWatchRefused = BackendUnavailableException.Reason.OVERLOADED.isReasonOf(cause);
        if (late != null) {
            act();
        }
    }

    @Override
    public void onClosed(QuorateException cause) {
        end(cause);
    }

    // ---- what to do next

    private void act() {
        BarrierState now = state;
        Ticket mine = ticket;
        Session on = session;
        if (stage == Stage.OVER || isCommitting) {
            return;
        }
        if (mine == null) {
            join();
        } else if (late != null && isWatchRefused) {
            // Without the state of the queue, this party cannot give up with a certain outcome.
            end(new OutcomeUnknownException(
                    "the time for " + barrier + " is over, and the round may be broken: " + whoIsMissing(), obstacle));
        } else if (now != null
                && on != null
                && (isCurrent(now, mine) || !mine.owner().equals(on.id()))) {
            if (stage == Stage.ENTERING) {
                enter(now, mine);
            } else {
                leave(now, mine);
            }
        }
    }

    /**
     * Returns whether a state is new enough. An empty first one has no revision, and shows that the ticket is gone if
     * that was there before.
     */
    private boolean isCurrent(BarrierState now, Ticket mine) {
        return now.revision() >= known || (now.revision() == 0 && mine.equals(followedWith));
    }

    /** Takes a ticket, unless there is no time left for that. */
    private void join() {
        Session on = session;
        if (request != null || stage != Stage.ENTERING) {
            return;
        }
        if (late != null) {
            end(late);
            return;
        }
        if (on == null || on.state().isTerminal()) {
            // The feed reports the next session.
            watch();
            return;
        }
        CompletableFuture<List<Ticket>> asked;
        CompletableFuture<Optional<Entry>> latest;
        try {
            String label = Round.label(parties) + Namesakes.labelSuffix(Bytes.utf8(context.ownerName()), on.id());
            asked = on.enqueueAll(List.of(queue), label, Bytes.utf8(context.ownerName()), !isWatching);
            latest = isWatching ? CompletableFuture.completedFuture(Optional.empty()) : on.get(queue, Read.ANY);
        } catch (RuntimeException e) {
            end(Failures.of(e));
            return;
        }
        request = asked;
        asked.whenComplete((tickets, failure) -> serialExecutor.execute(() -> {
            request = null;
            if (tickets == null) {
                notJoined(Failures.of(failure));
                return;
            }
            Ticket mine = tickets.get(0);
            ticket = mine;
            if (stage == Stage.OVER) {
                // The party gave up while the ticket was on its way.
                giveBack();
                return;
            }
            known = mine.revision();
            latest.whenComplete((entry, unread) ->
                    serialExecutor.execute(() -> joined(mine, entry == null ? Optional.empty() : entry)));
        }));
    }

    private void notJoined(QuorateException failure) {
        if (failure instanceof SessionExpiredException) {
            watch();
            act();
        } else if (failure instanceof BackendUnavailableException) {
            obstacle = failure;
            retry.set(backoff.next(), this::act);
        } else {
            end(failure);
        }
    }

    /**
     * Opens the round if this party is the last one, and only then watches the queue. On ZooKeeper, the first look at
     * the queue and the changes that a watch reports take three more round trips.
     *
     * @param latest the value of the queue, which may be older than the ticket. The round therefore begins only if it
     *     has not changed.
     */
    private void joined(Ticket mine, Optional<Entry> latest) {
        List<Key> all = List.of();
        if (latest.isPresent() && stage == Stage.ENTERING && late == null) {
            List<Key> line = new ArrayList<>();
            mine.ahead().forEach(each -> line.add(each.key()));
            line.add(mine.key());
            all = Round.parse(latest.get().value()).next(line, mine.key(), parties);
        }
        if (all.isEmpty() || Namesakes.areAmong(all)) {
            waitFor(mine);
            return;
        }
        Commit opening =
                forAll(all, Commit.builder().update(latest.get(), Round.of(all).format()));
        context.call(on -> on.commit(opening))
                .whenComplete((done, failure) -> serialExecutor.execute(() -> {
                    if (done != null && stage == Stage.ENTERING) {
                        known = done.revision();
                        hasEntered();
                    }
                    watch();
                }));
    }

    /**
     * Waits for the others, and follows the whole queue only if that is needed to open a round or to refuse this party.
     */
    private void waitFor(Ticket mine) {
        Session on = session;
        boolean isNeverLast = mine.ahead().size() < parties - 1
                && mine.ahead().stream().allMatch(each -> Round.parties(each.key()) == parties);
        if (isWatching || on == null || late != null || !isNeverLast) {
            watch();
            act();
        } else if (stage == Stage.ENTERING) {
            QuietWait wait = new QuietWait(mine, serialExecutor, this::woken);
            quiet = wait;
            wait.begin(on);
        }
    }

    private void woken(Optional<Entry> round) {
        if (round.isPresent() && stage == Stage.ENTERING) {
            known = round.get().modRevision();
            hasEntered();
        }
        watch();
    }

    /** Follows the whole queue from now on. */
    private void watch() {
        if (!isWatching) {
            isWatching = true;
            followedWith = ticket;
            quiet.close();
            feed.connect();
        }
    }

    private void enter(BarrierState now, Ticket mine) {
        if (now.round().has(mine.key())) {
            hasEntered();
            leave(now, mine);
        } else if (!now.has(mine.key())) {
            ticket = null;
            join();
        } else if (late != null) {
            commit(givingUp(now, mine));
        } else if (now.isAsked(mine.key())) {
            commit(Commit.builder()
                    .update(mine.key(), Bytes.utf8(context.ownerName()))
                    .build());
        } else if (Round.parties(now.firstWaiting().key()) != parties) {
            Entry first = now.firstWaiting();
            if (areAlive(List.of(first), now)) {
                end(new IllegalStateException(printable(barrier + " has " + Round.parties(first.key()) + " parties for "
                        + BarrierState.owners(List.of(first)) + ", but " + parties
                        + " for this client; use the same number everywhere")));
            }
        } else {
            List<Key> line = now.tickets().stream().map(Entry::key).toList();
            List<Key> all = now.round().next(line, mine.key(), parties);
            if (!all.isEmpty() && areAlive(now.tickets().subList(0, parties), now)) {
                commit(forAll(all, Commit.builder().update(queue, Round.of(all).format())));
            }
        }
    }

    /** Returns whether none of some parties may have restarted. Otherwise asks them for a sign of life. */
    private boolean areAlive(List<Entry> candidates, BarrierState now) {
        List<Entry> doubtful = Namesakes.doubtful(candidates, now.tickets());
        Namesakes.question(doubtful).ifPresent(this::commit);
        return doubtful.isEmpty();
    }

    private void hasEntered() {
        stage = Stage.WORKING;
        limit.cancel();
        late = null;
        entered.complete(this);
    }

    private void leave(BarrierState now, Ticket mine) {
        if (companions.isEmpty()) {
            companions = now.entered();
        }
        boolean isMyRound = now.round().has(mine.key());
        if (isMyRound && now.round().isClosed()) {
            end(null);
        } else if (!isMyRound || now.isBroken()) {
            boolean gaveUp = late != null && !now.has(mine.key());
            end(gaveUp ? late : new RoundBrokenException(barrier, whoIsLost(now)));
        } else if (stage == Stage.LEAVING) {
            if (now.isClosedBy(mine.key())) {
                List<Key> all = now.entered().stream().map(Entry::key).toList();
                commit(forAll(
                        all, Commit.builder().update(queue, now.round().closed().format())));
            } else if (late != null) {
                commit(givingUp(now, mine));
            } else if (now.working().stream().anyMatch(each -> each.key().equals(mine.key()))) {
                Bytes left = BarrierState.left(Bytes.utf8(context.ownerName()));
                commit(Commit.builder().update(mine.key(), left).build());
            }
        }
    }

    /** Adds the condition that the tickets of all parties exist. */
    private static Commit forAll(List<Key> tickets, Commit.Builder change) {
        tickets.forEach(each -> change.guard(Guard.exists(each)));
        return change.build();
    }

    private static Commit givingUp(BarrierState now, Ticket mine) {
        return Commit.builder()
                .guard(Guard.unchanged(mine.queue(), now.roundRevision()))
                .delete(mine.key())
                .build();
    }

    private String whoIsLost(BarrierState now) {
        List<Entry> lost =
                companions.stream().filter(each -> !now.has(each.key())).toList();
        return lost.isEmpty() ? "a party is gone" : "these parties are gone: " + BarrierState.owners(lost);
    }

    /**
     * Commits the next step. The state shows whether it has succeeded; if not, and for no reason that the state shows,
     * it is tried again.
     */
    private void commit(Commit step) {
        long before = batches;
        isCommitting = true;
        context.call(on -> on.commit(step))
                .whenComplete((done, failure) -> serialExecutor.execute(() -> {
                    isCommitting = false;
                    if (batches > before) {
                        act();
                    } else if (failure != null) {
                        retry.set(backoff.next(), this::act);
                    }
                }));
    }

    // ---- the end

    private void limitStage(Duration duration, String verb) {
        Duration farewell = duration.dividedBy(4);
        Duration wait = duration.minus(farewell.compareTo(LONGEST_FAREWELL) > 0 ? LONGEST_FAREWELL : farewell);
        limit.set(wait.isNegative() ? Duration.ZERO : wait, () -> {
            late = new TimeoutExceededException(verb + barrier, duration, whoIsMissing());
            if (ticket != null) {
                watch();
            }
            act();
        });
    }

    private String whoIsMissing() {
        BarrierState now = state;
        QuorateException cause = obstacle;
        if (cause != null) {
            return String.valueOf(cause.getMessage());
        }
        if (now == null || ticket == null) {
            return ticket == null ? "the backend did not answer" : "not all parties are there";
        }
        if (stage == Stage.ENTERING && now.entered().isEmpty()) {
            int gone = Namesakes.doubtful(now.tickets(), now.tickets()).size();
            return now.tickets().size() + " of " + parties + " parties are there"
                    + (gone == 0 ? "" : ", but " + gone + " of them may be old sessions of restarted ones");
        }
        return "these parties have not left: "
                + BarrierState.owners(stage == Stage.ENTERING ? now.entered() : now.working());
    }

    /** Gives back the ticket, which breaks a round that is not closed. */
    private void end(@Nullable RuntimeException failure) {
        Stage last = stage;
        if (last == Stage.OVER) {
            return;
        }
        stage = Stage.OVER;
        registration.close();
        limit.cancel();
        retry.cancel();
        quiet.close();
        feed.close();
        giveBack();
        if (last == Stage.ENTERING) {
            entered.completeExceptionally(requireNonNull(failure));
        } else if (failure == null) {
            left.complete(true);
        } else {
            broken.complete(Failures.of(failure));
            left.completeExceptionally(failure);
        }
    }

    private void giveBack() {
        CompletableFuture<List<Ticket>> asked = request;
        Ticket mine = ticket;
        Session on = session;
        if (asked != null) {
            asked.cancel(false);
        }
        if (mine != null && on != null && mine.owner().equals(on.id())) {
            CompletableFuture<?> unused = on.dequeue(mine);
        }
    }
}
