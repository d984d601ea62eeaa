package io.quorate.recipe;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps one ticket (an entry that ends with its session) in a queue, for recipes such as a group membership. If the
 * ticket is lost, because its session has expired or an operator deleted it, another one replaces it.
 *
 * <p>Confined to an executor that runs its tasks one at a time, except for {@link #ticket()}, {@link #provenTicket()}
 * and {@link #lastFailure()}.
 */
@ForAuthors
public final class PersistentTicket {

    private static final Logger log = EscapingLogger.of(PersistentTicket.class);

    /** How often to check an unproven session. A session does not report when its proof is extended. */
    private static final Duration PROOF_INTERVAL = Duration.ofMillis(50);

    private final Executor serialExecutor;
    private final String what;
    private final Key queue;
    private final String label;
    private final Runnable onJoined;
    private final SessionLoop sessions;
    private final Timer rewrite;
    private final Backoff rewriteDelays = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(10));
    private Bytes value;

    /** The confirmed value of the ticket; {@code null} while that is unknown. */
    private @Nullable Bytes written;

    /** Completes when a proven ticket has the latest value. */
    private CompletableFuture<Void> upToDate = new CompletableFuture<>();

    private boolean writing;
    private boolean ended;
    private volatile @Nullable Session session;

    /** The request for a ticket that is under way. */
    private @Nullable CompletableFuture<List<Ticket>> request;

    private final CompletableFuture<Void> gone = new CompletableFuture<>();
    private final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();
    private Subscription watch = () -> {};
    private volatile @Nullable Ticket ticket;

    /**
     * Creates an object without a ticket; {@link #join()} asks for the first ticket.
     *
     * @param serialExecutor runs one task at a time
     * @param what the owner of the ticket, as the subject of a log line
     * @param label the label of the tickets
     * @param value the value of the tickets
     * @param onJoined called on the serial executor for each ticket, when {@link #ticket()} returns it
     */
    public PersistentTicket(
            RecipeContext context,
            Executor serialExecutor,
            String what,
            Key queue,
            String label,
            Bytes value,
            Runnable onJoined) {
        this.serialExecutor = serialExecutor;
        this.what = requireNonNull(what, "what");
        this.queue = requireNonNull(queue, "queue");
        this.label = requireNonNull(label, "label");
        this.value = requireNonNull(value, "value");
        this.onJoined = requireNonNull(onJoined, "onJoined");
        this.sessions = new SessionLoop(context, serialExecutor, this::enqueue, this::warn);
        this.rewrite = new Timer(context, serialExecutor);
    }

    /** Returns the ticket, or {@code null} if there is none at the moment. */
    public @Nullable Ticket ticket() {
        return ticket;
    }

    /**
     * Returns the ticket, or {@code null} if there is none or its session may have expired. Use it to report a state,
     * because a client without a connection does not learn that its session has expired.
     */
    public @Nullable Ticket provenTicket() {
        // Read the session first, so that a new session never proves the ticket of the former one.
        Session on = session;
        boolean isProven = on != null
                && !on.state().isTerminal()
                && on.provenUntilNanos() - on.ticker().nanos() > 0;
        return isProven ? ticket : null;
    }

    /** Returns why the last attempt to get a ticket failed; empty once there is one. */
    public Optional<QuorateException> lastFailure() {
        return ticket == null ? sessions.lastFailure() : Optional.empty();
    }

    /** Asks for a ticket on the client's session. */
    public void join() {
        sessions.connect();
    }

    /** Completes on the serial executor when the first request for a ticket has succeeded or failed. */
    public CompletableFuture<Void> afterFirstAttempt() {
        return firstAttempt.copy();
    }

    private void enqueue(Session on) {
        Bytes sent = value;
        CompletableFuture<List<Ticket>> sentRequest;
        try {
            // This ticket waits for no other, so it needs no list of those ahead (false).
            sentRequest = on.enqueueAll(List.of(queue), label, sent, false);
        } catch (RuntimeException e) {
            sessions.retry(Failures.of(e));
            return;
        }
        request = sentRequest;
        sentRequest.whenComplete((tickets, failure) -> serialExecutor.execute(() -> {
            request = null;
            if (ended) {
                release(on, tickets == null ? null : tickets.get(0));
            } else if (tickets == null) {
                sessions.retry(Failures.of(failure));
            } else {
                joined(on, tickets.get(0), sent);
            }
        }));
    }

    private void joined(Session on, Ticket got, Bytes sent) {
        session = on;
        ticket = got;
        written = sent;
        firstAttempt.complete(null);
        try {
            watch = on.watch(got.key(), Watch.Scope.ENTRY, new Presence(got));
        } catch (QuorateException e) {
            watchEnded(got, e);
            return;
        }
        write();
        onJoined.run();
    }

    /** Replaces the value, now and in all later tickets. */
    public void update(Bytes replacement) {
        value = requireNonNull(replacement, "replacement");
        markOutOfDate();
        write();
    }

    /**
     * Completes when there is a {@linkplain #provenTicket() proven ticket} and the backend has confirmed its latest
     * value. It fails if the ticket is closed before that.
     */
    public CompletableFuture<Void> whenWritten() {
        if (upToDate.isDone() && provenTicket() == null) {
            markOutOfDate();
            write();
        }
        return upToDate.copy();
    }

    private void markOutOfDate() {
        if (upToDate.isDone() && !ended) {
            upToDate = new CompletableFuture<>();
        }
    }

    private void write() {
        Ticket current = ticket;
        Session on = session;
        if (writing || ended || current == null || on == null) {
            return;
        }
        if (Objects.equals(value, written)) {
            if (provenTicket() != null) {
                upToDate.complete(null);
            } else if (!on.state().isTerminal()) {
                rewrite.set(PROOF_INTERVAL, this::write);
            }
            return;
        }
        writing = true;
        written = null;
        Bytes sent = value;
        Failures.commit(on, Commit.builder().update(current.key(), sent).build())
                .whenComplete((result, failure) -> serialExecutor.execute(() -> {
                    writing = false;
                    if (!current.equals(ticket)) {
                        // The ticket was replaced during the commit. The new one may lack the latest value.
                        write();
                    } else if (failure == null) {
                        written = sent;
                        write();
                    } else if (!CommitFailedException.Reason.NO_SUCH_KEY.isReasonOf(Failures.of(failure))
                            && !on.state().isTerminal()) {
                        log.warn("The data of {} could not be changed, and is written again: {}", what, failure);
                        rewrite.set(rewriteDelays.next(), this::write);
                    }
                    // Otherwise the ticket is lost, and its watch reports that.
                }));
    }

    /** Watches the ticket itself. */
    private final class Presence implements WatchListener {

        private final Ticket watched;

        Presence(Ticket watched) {
            this.watched = watched;
        }

        @Override
        public void onBatch(WatchBatch batch) {
            // The watch covers one entry. An empty first batch means that it was deleted before the watch began.
            boolean isGone = batch.changes().isEmpty()
                    ? batch.initial()
                    : batch.changes().get(0) instanceof WatchBatch.Change.Removed;
            serialExecutor.execute(() -> {
                if (isGone) {
                    lost(watched);
                } else {
                    sessions.succeeded();
                    rewriteDelays.reset();
                }
            });
        }

        @Override
        public void onEnd(QuorateException cause) {
            serialExecutor.execute(() -> watchEnded(watched, cause));
        }
    }

    private void watchEnded(Ticket watched, QuorateException cause) {
        Session on = session;
        if (on == null || on.state().isTerminal() || !watched.equals(ticket)) {
            lost(watched);
            return;
        }
        // The backend refuses to watch the entry. It would refuse that for another one as well, so pause first.
        ticket = null;
        on.dequeue(watched);
        sessions.retry(cause);
    }

    private void lost(Ticket former) {
        if (!former.equals(ticket)) {
            return;
        }
        ticket = null;
        watch.close();
        if (!ended) {
            log.info("{} lost its entry, and joins again", what);
            join();
        }
    }

    private void warn(QuorateException failure) {
        firstAttempt.complete(null);
        if (sessions.lastFailure().isEmpty() && !sessions.isClosed()) {
            log.warn("{} could not join, and keeps trying: {}", what, failure.getMessage());
        }
    }

    /**
     * Releases the ticket and asks for no other. The future completes when it is gone or its session has ended; it
     * never fails.
     */
    public CompletableFuture<Void> close() {
        if (!ended) {
            ended = true;
            sessions.close();
            rewrite.cancel();
            watch.close();
            upToDate.cancel(false);
            if (request == null) {
                release(session, ticket);
            }
            ticket = null;
        }
        return gone.copy();
    }

    private void release(@Nullable Session on, @Nullable Ticket last) {
        if (on == null || last == null) {
            gone.complete(null);
        } else {
            on.dequeue(last).whenComplete((done, failure) -> gone.complete(null));
        }
    }
}
