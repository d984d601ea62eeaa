package io.quorate.barrier;

import static io.quorate.spi.kit.BackendText.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.Backoff;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.PersistentWatch;
import io.quorate.recipe.Recipe;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeState;
import io.quorate.recipe.Timer;
import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One party of a barrier, from its arrival until it has left.
 *
 * <p>A party takes a ticket, which is an entry in the barrier's queue that ends with its session. If that completes a
 * round, it opens the round at once. If others have to arrive first, it {@linkplain QuietWait waits quietly} for that.
 * Otherwise it watches the queue, and so does each party that has entered. After each change it decides from the state
 * alone what to do next, and has at most one commit under way. Two commits decide for all:
 *
 * <ul>
 *   <li>The last party to arrive opens the round, and the last one to end its work closes it. Both commits change the
 *       value of the queue on condition that the tickets of all parties exist.
 *   <li>A party that gives up deletes its ticket on condition that the value of the queue has not changed.
 * </ul>
 *
 * So if one party gives up, no other can enter or leave with it, and if the others have done so, it has as well. A
 * ticket that is missing from an open round breaks the round, whatever the reason.
 *
 * <p>The value of the queue's key is the latest {@link Round}: the names of its tickets, and whether it is open or
 * closed. A party that has ended its work marks its ticket as left.
 *
 * <p>A restarted process must not count twice while the ticket of its old session exists. So a ticket is
 * <i>doubtful</i> if a later one has the same owner name and another session ({@link Namesakes}). Another party then
 * <i>asks</i> by marking that ticket, and the round waits until the ticket is gone or its party gives a <i>sign of
 * life</i> by removing the mark.
 */
final class Party extends Recipe implements Arrival {

    private enum Stage {
        ENTERING,
        WORKING,
        LEAVING,
        OVER
    }

    private final Key queue;
    private final int parties;
    private final Duration entryTimeout;
    private final PartyTicket ticket;
    private final PersistentWatch watch;
    private final BarrierProjection projection;
    private final StageTimeout timeout;
    private final Timer retry = newTimer();
    private final Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));

    private final CompletableFuture<Arrival> entered = new CompletableFuture<>();
    private final CompletableFuture<Boolean> left = new CompletableFuture<>();

    /** Completes at any end of this party, and cancels its commits that still wait for a connection. */
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private final Listeners<QuorateException> broken = newListeners();

    /** Whether the round has ended before this party was closed. Then {@link #leave} reports its outcome. */
    private volatile boolean hasOutcome;

    // Confined to the serial executor.
    private Stage stage = Stage.ENTERING;
    private Subscription quietWait = () -> {};
    private boolean isWatching;
    private boolean isCommitting;

    /** The reason why the last commit failed, for the message of a timeout. */
    private @Nullable QuorateException refusal;

    private @Nullable Session watchSession;
    private @Nullable QuorateException watchFailure;
    private @Nullable BarrierState state;

    /** Counts the batches, so that a commit can tell whether a new state arrived while it was in flight. */
    private long batches;

    /** The revision that created the ticket or opened its round. An older state would wrongly lack either. */
    private long known;

    /** The ticket that existed when this party began to watch the queue. */
    private @Nullable Ticket watchedWith;

    /** The tickets of the round when this party first saw it. */
    private List<Entry> companions = List.of();

    Party(RecipeContext context, String name, Key queue, int parties, Duration entryTimeout) {
        super(context, "barrier", name);
        this.queue = queue;
        this.parties = parties;
        this.entryTimeout = entryTimeout;
        this.ticket = new PartyTicket(context, serialExecutor(), queue, parties, new TicketEvents());
        this.watch = new PersistentWatch(context, serialExecutor(), queue, Watch.Scope.SUBTREE, new WatchEvents());
        this.projection = new BarrierProjection(queue);
        this.timeout = new StageTimeout(context, newTimer(), this::whyLate, this::timedOut, this::end);
    }

    // ---- calls of the user

    /** Begins to enter. Completing the future by other means gives up. */
    CompletableFuture<Arrival> enter() {
        begin();
        closeIfFails(entered);
        return entered;
    }

    /** Gives up if a future fails, for example because the user cancels it. */
    void closeIfFails(CompletableFuture<?> future) {
        future.exceptionally(failure -> {
            closeAsync();
            return null;
        });
    }

    @Override
    protected void onStart() {
        timeout.start("entering " + this, entryTimeout);
        ticket.request();
    }

    @Override
    protected RecipeState runningState() {
        return ticket.isSessionProven() ? super.runningState() : RecipeState.JOINING;
    }

    @Override
    public boolean isBroken() {
        return broken.state() != null;
    }

    @Override
    public Optional<Throwable> lastFailure() {
        return Optional.ofNullable(broken.state());
    }

    @Override
    public Subscription onBroken(Runnable listener) {
        requireNonNull(listener, "listener");
        return broken.add(cause -> listener.run());
    }

    @Override
    public void leave(Duration leaveTimeout) throws InterruptedException {
        requireNonNull(leaveTimeout, "timeout");
        try {
            context()
                    .awaitChange(
                            "leaving " + this,
                            "do not rely on what the others did in this round",
                            ShortTimeouts.extend(context(), leaveTimeout),
                            () -> beginToLeave(leaveTimeout));
        } catch (InterruptedException e) {
            // The interrupt may have come before this party began to leave.
            closeAsync();
            throw e;
        }
    }

    @Override
    public CompletableFuture<Void> leaveAsync(Duration leaveTimeout) {
        requireNonNull(leaveTimeout, "timeout");
        CompletableFuture<Void> result =
                context().onCallbackExecutor(beginToLeave(leaveTimeout).thenAccept(done -> {}));
        closeIfFails(result);
        return result;
    }

    private CompletableFuture<Boolean> beginToLeave(Duration leaveTimeout) {
        try {
            context().ensureNotClosed();
            if (isClosed() && !hasOutcome) {
                ensureOpen();
            }
        } catch (SessionClosedException | IllegalStateException closed) {
            return CompletableFuture.failedFuture(closed);
        }
        closeIfFails(left);
        serialExecutor().execute(() -> {
            if (stage == Stage.WORKING) {
                stage = Stage.LEAVING;
                timeout.start("leaving " + this, leaveTimeout);
                act();
            }
        });
        return left;
    }

    @Override
    protected CompletableFuture<?> onClose() {
        end(whyClosed());
        return ticket.close();
    }

    private QuorateException whyClosed() {
        try {
            context().ensureNotClosing();
            if (stage == Stage.LEAVING) {
                // The last party may be closing the round at this moment.
                return new OutcomeUnknownException(
                        "this party of " + this + " was closed while it was leaving; the others may have left", null);
            }
            return new RoundBrokenException(toString(), "this party was closed before all had left");
        } catch (SessionClosedException clientIsClosed) {
            return clientIsClosed;
        }
    }

    // ---- reports of the backend

    private final class TicketEvents implements PartyTicket.Listener {

        @Override
        public void onTicket(Ticket mine, CompletableFuture<Optional<Entry>> round) {
            known = mine.revision();
            then(round, entry -> joined(mine, entry), unread -> joined(mine, Optional.empty()));
        }

        @Override
        public void onRetry() {
            act();
        }

        @Override
        public void onFailure(QuorateException cause) {
            end(cause);
        }
    }

    private final class WatchEvents implements PersistentWatch.Listener {

        @Override
        public void onSession(Session session) {
            watchSession = session;
        }

        @Override
        public void onBatch(WatchBatch batch) {
            watchFailure = null;
            backoff.reset();
            batches++;
            state = projection.apply(batch);
            act();
        }

        @Override
        public void onUnavailable(QuorateException cause) {
            watchFailure = cause;
            if (timeout.exceeded() != null) {
                act();
            }
        }

        @Override
        public void onClosed(QuorateException cause) {
            end(cause);
        }
    }

    // ---- the next step

    /** Takes the next step that the latest state requires. Called after each change of the state or the timeout. */
    private void act() {
        BarrierState now = state;
        Ticket mine = ticket.current();
        TimeoutExceededException late = timeout.exceeded();
        if (stage == Stage.OVER || isCommitting) {
            return;
        }
        if (mine == null) {
            // A ticket that is on its way may complete a round, so the party waits for it.
            if (late != null && !ticket.isOnItsWay()) {
                end(late);
            }
        } else if (late != null && BackendUnavailableException.Reason.OVERLOADED.isReasonOf(watchFailure)) {
            // The backend refuses the watch. Without the state, this party cannot give up with a certain outcome.
            end(new OutcomeUnknownException(
                    this + " timed out, and the round may be broken: " + whyLate(), watchFailure));
        } else if (now != null && (isCurrent(now, mine) || hasOutlivedSessionOf(mine))) {
            if (!lacksOnlySignsOfLife(now, mine)) {
                timeout.backendHasAnswered();
            }
            if (stage == Stage.ENTERING) {
                enter(now, mine);
            } else {
                leave(now, mine);
            }
        }
    }

    /**
     * Returns whether a state is new enough. An empty first state has no revision. It shows that the ticket is gone if
     * the ticket is older than the watch.
     */
    private boolean isCurrent(BarrierState now, Ticket mine) {
        return now.revision() >= known || (now.revision() == 0 && mine.equals(watchedWith));
    }

    /** Returns whether the watch runs on a later session than the one that owned a ticket. */
    private boolean hasOutlivedSessionOf(Ticket mine) {
        Session session = watchSession;
        return session != null && !session.state().isTerminal() && !mine.owner().equals(session.id());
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
        if (latest.isPresent() && stage == Stage.ENTERING && timeout.exceeded() == null) {
            List<Key> line = new ArrayList<>();
            mine.ahead().forEach(each -> line.add(each.key()));
            line.add(mine.key());
            all = Round.parse(latest.get().value()).next(line, mine.key(), parties);
        }
        if (all.isEmpty() || Namesakes.areAmong(all)) {
            waitForOthers(mine);
            return;
        }
        Commit opening =
                forAll(all, Commit.builder().update(latest.get(), Round.of(all).format()));
        then(send(opening), done -> opened(done.revision()), refused -> watch());
    }

    /**
     * Waits for the others, and watches the whole queue only if that is needed to open a round or refuse this party.
     */
    private void waitForOthers(Ticket mine) {
        boolean isNeverLast = mine.ahead().size() < parties - 1
                && mine.ahead().stream().allMatch(each -> Round.parties(each.key()) == parties);
        if (isWatching || timeout.exceeded() != null || !isNeverLast) {
            watch();
            act();
        } else if (stage == Stage.ENTERING) {
            timeout.backendHasAnswered();
            QuietWait wait = new QuietWait(
                    mine,
                    serialExecutor(),
                    round -> round.ifPresentOrElse(entry -> opened(entry.modRevision()), this::watch));
            quietWait = wait;
            wait.begin(ticket.session());
        }
    }

    /** Enters the round that a revision has opened. */
    private void opened(long revision) {
        if (stage == Stage.ENTERING) {
            known = revision;
            hasEntered();
        }
        watch();
    }

    /** Watches the whole queue from now on. */
    private void watch() {
        if (!isWatching) {
            isWatching = true;
            watchedWith = ticket.current();
            quietWait.close();
            watch.connect();
        }
    }

    private void enter(BarrierState now, Ticket mine) {
        TimeoutExceededException late = timeout.exceeded();
        if (now.round().has(mine.key())) {
            hasEntered();
            leave(now, mine);
        } else if (!now.has(mine.key())) {
            ticket.forget();
            if (late == null) {
                ticket.request();
            } else {
                end(late);
            }
        } else if (late != null) {
            commit(givingUp(now, mine));
        } else if (now.isAsked(mine.key())) {
            // The plain value removes the mark, which is the sign of life.
            commit(Commit.builder().update(mine.key(), ticket.value()).build());
        } else if (Round.parties(now.firstWaiting().key()) != parties) {
            Entry first = now.firstWaiting();
            if (areAlive(List.of(first), now)) {
                end(new IllegalStateException(printable(this + " has " + Round.parties(first.key()) + " parties for "
                        + BarrierState.owners(List.of(first)) + ", but " + parties
                        + " for this client; use the same number everywhere")));
            }
        } else {
            List<Key> all = roundToOpen(now, mine);
            if (!all.isEmpty() && areAlive(now.tickets().subList(0, parties), now)) {
                commit(forAll(all, Commit.builder().update(queue, Round.of(all).format())));
            }
        }
    }

    /** Returns the tickets of the round that this party completes; empty if it completes none. */
    private List<Key> roundToOpen(BarrierState now, Ticket mine) {
        return now.round().next(now.tickets().stream().map(Entry::key).toList(), mine.key(), parties);
    }

    /** Returns whether all have arrived, but some must still answer. A short timeout does not limit that round trip. */
    private boolean lacksOnlySignsOfLife(BarrierState now, Ticket mine) {
        return stage == Stage.ENTERING
                && !roundToOpen(now, mine).isEmpty()
                && !Namesakes.doubtful(now.tickets().subList(0, parties), now.tickets())
                        .isEmpty();
    }

    /** Returns whether none of some parties may have restarted. Otherwise asks them for a sign of life. */
    private boolean areAlive(List<Entry> candidates, BarrierState now) {
        List<Entry> doubtful = Namesakes.doubtful(candidates, now.tickets());
        Namesakes.question(doubtful).ifPresent(this::commit);
        return doubtful.isEmpty();
    }

    private void hasEntered() {
        stage = Stage.WORKING;
        timeout.cancel();
        entered.complete(this);
    }

    private void leave(BarrierState now, Ticket mine) {
        if (companions.isEmpty()) {
            companions = now.entered();
        }
        TimeoutExceededException late = timeout.exceeded();
        boolean isMyRound = now.round().has(mine.key());
        if (isMyRound && now.round().isClosed()) {
            end(null);
        } else if (!isMyRound || now.isBroken()) {
            boolean gaveUp = late != null && !now.has(mine.key());
            end(gaveUp ? late : new RoundBrokenException(toString(), whyBroken(now)));
        } else if (stage == Stage.LEAVING) {
            if (now.isClosedBy(mine.key())) {
                List<Key> all = now.entered().stream().map(Entry::key).toList();
                commit(forAll(
                        all, Commit.builder().update(queue, now.round().closed().format())));
            } else if (late != null) {
                commit(givingUp(now, mine));
            } else if (now.working().stream().anyMatch(each -> each.key().equals(mine.key()))) {
                commit(Commit.builder()
                        .update(mine.key(), BarrierState.left(ticket.value()))
                        .build());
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

    private String whyBroken(BarrierState now) {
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
        send(step)
                .whenComplete((done, failure) -> serialExecutor().execute(() -> {
                    isCommitting = false;
                    QuorateException cause = failure == null ? null : Failures.of(failure);
                    // A conflict with another party explains no timeout.
                    refusal = cause instanceof CommitFailedException ? null : cause;
                    if (batches > before) {
                        act();
                    } else if (failure != null && stage != Stage.OVER) {
                        retry.set(backoff.next(), this::act);
                    }
                }));
    }

    /** Sends a commit, unless this party ends while the commit waits for a connection. */
    private CompletableFuture<CommitResult> send(Commit commit) {
        CompletableFuture<CommitResult> sent = context().call(on -> on.commit(commit));
        ended.thenRun(() -> sent.cancel(false));
        return sent;
    }

    // ---- the end

    private void timedOut() {
        if (ticket.current() != null) {
            watch();
        }
        act();
    }

    private String whyLate() {
        BarrierState now = state;
        QuorateException cause = ticket.lastFailure().orElse(watchFailure != null ? watchFailure : refusal);
        if (cause != null) {
            return String.valueOf(cause.getMessage());
        }
        if (now == null || ticket.current() == null) {
            return ticket.current() == null ? "the backend did not answer" : "not all parties are there";
        }
        if (stage == Stage.ENTERING && now.entered().isEmpty()) {
            int gone = Namesakes.doubtful(now.tickets(), now.tickets()).size();
            return now.tickets().size() + " of " + parties + " parties are there"
                    + (gone == 0 ? "" : ", but " + gone + " of them may be old sessions of restarted ones");
        }
        return "these parties have not left: "
                + BarrierState.owners(stage == Stage.ENTERING ? now.entered() : now.working());
    }

    /** Releases the ticket, which breaks a round that is not closed, and reports the outcome. */
    private void end(@Nullable RuntimeException failure) {
        Stage last = stage;
        if (last == Stage.OVER) {
            return;
        }
        stage = Stage.OVER;
        hasOutcome = !isClosed();
        ended.complete(true);
        timeout.cancel();
        quietWait.close();
        watch.close();
        // The release is sent before the caller can enter again.
        CompletableFuture.allOf(ticket.close(), closeAsync());
        if (last == Stage.ENTERING) {
            entered.completeExceptionally(requireNonNull(failure));
        } else if (failure == null) {
            left.complete(true);
        } else {
            broken.complete(Failures.of(failure));
            left.completeExceptionally(failure);
        }
    }
}
