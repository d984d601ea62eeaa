package io.quorate.embedded.internal.session;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.member.SessionService;
import io.quorate.embedded.internal.tree.RegisteredWatch;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.ValidationResult;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Read;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The operations of a session that are not answered yet, and its connection to the member that serves it.
 *
 * <p>An operation waits until the window has room, and is then in flight until the member answers it. If the connection
 * breaks, the operations in flight wait again, ahead of the others. Writes get dense numbers when they are first sent,
 * so that the members apply a repeated write only once. A write waits for earlier reads of the same keys: a read that
 * is repeated at another member would show it.
 *
 * <p>Operations in flight take their results in order: a write when its transaction is applied at the member, a read
 * when all earlier ones have their results and the state is recent enough. The link looks at the state after each
 * transaction of the session, so a read shows earlier writes and no later one. Answers follow in the same order. A
 * linearizable read is answered when a quorum has confirmed the leader.
 *
 * <p>Confined to the ensemble's loop.
 */
final class SessionLink implements SessionService.Client {

    private static final Logger log = EscapingLogger.of(SessionLink.class);

    /** The most operations in flight. A member remembers more results than this, so it can answer each repetition. */
    private static final int WINDOW = 1000;

    private final SessionCore core;
    private final FrontEnd frontEnd;
    final long session;
    private final SessionProof renewal;
    private final ClosableEventLoop eventLoop;
    private final EventLoopOutbox outbox;
    final SessionWatches watches;

    private final ArrayDeque<SessionOperation<?>> waiting = new ArrayDeque<>();

    /** In flight without a result. With its result, an operation moves to {@code captured} until it is answered. */
    private final ArrayDeque<SessionOperation<?>> sent = new ArrayDeque<>();

    private final ArrayDeque<SessionOperation<?>> captured = new ArrayDeque<>();
    private final ArrayDeque<SessionOperation.Reading<?>> readsInFlight = new ArrayDeque<>();
    private long bytesInFlight;
    /** The highest number that a write has got. */
    private long lastNumber;
    /** The last write that was answered. Each request names it, so that the members can forget the results up to it. */
    private long acknowledged;

    private @Nullable SessionService member;

    /** Counts the connections, so that callbacks of an earlier one can be ignored. */
    private int connection;

    /** Whether the member has stopped serving the session. */
    private boolean dropped;

    /** The largest index that the session knows of. */
    long seen;

    /** Lets a test lose messages; {@code null} in production, where {@link #arrives} is always true. */
    private @Nullable Interference interference;
    /** Whether a test has lost a message on this connection. Only a new connection sends it again. */
    private boolean lostMessages;

    SessionLink(SessionCore core, ClientSession session, EventLoopOutbox outbox) {
        this.core = core;
        this.frontEnd = session.frontEnd;
        this.session = session.id().value();
        this.renewal = session.renewal;
        this.eventLoop = session.eventLoop;
        this.outbox = outbox;
        this.watches = new SessionWatches(this, session.namespace, outbox);
        // A session's id is the log index of the transaction that opened it.
        this.seen = this.session;
    }

    // ---- the connection

    /** Connects to a member that serves sessions. */
    void attach(Member to) {
        SessionService next = to.requireServing();
        next.attach(session, this);
        member = next;
        dropped = false;
    }

    /**
     * Closes the connection, if there is one; returns whether there was. The operations in flight wait for the next
     * one.
     */
    boolean detach() {
        SessionService old = member;
        if (old == null) {
            return false;
        }
        member = null;
        connection++;
        lostMessages = false;
        old.detach(session, this);
        sent.descendingIterator().forEachRemaining(waiting::addFirst);
        captured.descendingIterator().forEachRemaining(waiting::addFirst);
        sent.clear();
        captured.clear();
        readsInFlight.clear();
        bytesInFlight = 0;
        return true;
    }

    /** Returns the member that serves the session, or {@code null} if none does. */
    private @Nullable SessionService sessionService() {
        return dropped ? null : member;
    }

    boolean isAttached() {
        return sessionService() != null;
    }

    /** Returns whether the member serves the session in an epoch that is not over. */
    boolean isCurrent(long newestEpoch) {
        SessionService present = sessionService();
        return present != null && present.epoch() >= newestEpoch;
    }

    private StateMachine see(StateMachine state) {
        seen = Math.max(seen, state.appliedIndex());
        return state;
    }

    /** Returns the member that serves the session, or {@code null} if none does or a test lets the message get lost. */
    private @Nullable SessionService reach() {
        SessionService to = sessionService();
        return to != null && arrives(Interference.Message.OTHER) ? to : null;
    }

    /** Returns a callback for the present connection. It does nothing once that is over. */
    private Runnable whileConnected(Runnable callback) {
        int over = connection;
        return () -> {
            if (over == connection) {
                callback.run();
            }
        };
    }

    /** Sends a sign of life. {@code onConfirmed} runs when a quorum has confirmed the leader that got it. */
    void touch(Runnable onConfirmed) {
        SessionService to = reach();
        if (to != null) {
            to.joinRound(session, index -> {}, whileConnected(() -> {
                if (arrives(Interference.Message.OTHER)) {
                    onConfirmed.run();
                }
            }));
        }
    }

    void closeSession() {
        SessionService to = reach();
        if (to != null) {
            to.closeSession(session, whileConnected(this::onGone));
        }
    }

    /** Begins a watch; returns the state that its changes follow, or {@code null} if no member hears of it. */
    @Nullable
    StateMachine watch(RegisteredWatch watcher) {
        SessionService to = reach();
        if (to == null) {
            return null;
        }
        to.watches().add(watcher);
        return see(to.state());
    }

    void unwatch(RegisteredWatch watcher) {
        SessionService to = sessionService();
        if (to != null) {
            to.watches().remove(watcher);
        }
    }

    /** Returns the member's state, or {@code null} if the session is not connected. */
    @Nullable
    StateMachine state() {
        SessionService to = reach();
        return to == null ? null : see(to.state());
    }

    // ---- sending

    /** Takes an operation that was admitted. */
    void add(SessionOperation<?> operation) {
        // A closing session publishes CLOSED as soon as it has no operations, so this one is too late.
        boolean isOver = core.ended || (core.closing && isEmpty());
        waiting.add(operation);
        if (isOver) {
            core.failUnanswered();
        } else {
            pump();
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty() && sent.isEmpty() && captured.isEmpty();
    }

    /** Sends the waiting operations in order, as far as the window and earlier reads allow. */
    void pump() {
        for (SessionService to = sessionService();
                to != null && hasWindow(to) && !waiting.isEmpty();
                to = sessionService()) {
            SessionOperation<?> next = waiting.element();
            if (next instanceof SessionOperation.Writing<?> write && followsReadOfSameKey(write)) {
                return;
            }
            waiting.remove();
            if (next.isDroppable()) {
                outbox.release(next.bytes);
            } else if (to.refusesWrites() && next.mayFail() && next.needsSpace()) {
                outbox.release(next.bytes);
                fail(
                        next,
                        new BackendUnavailableException(
                                BackendUnavailableException.Reason.STORAGE_FULL,
                                "the members have no room for writes: free space on their disks, then retry",
                                null));
            } else {
                send(next, to);
            }
        }
    }

    /** Drops cancelled operations, which would otherwise pile up while no member serves the session. */
    void dropAbandoned() {
        waiting.removeIf(operation -> {
            boolean drops = operation.isDroppable();
            if (drops) {
                outbox.release(operation.bytes);
            }
            return drops;
        });
    }

    /** Returns whether the members can take more before they have answered. */
    private boolean hasWindow(SessionService to) {
        return sent.size() + captured.size() < WINDOW && bytesInFlight <= to.windowBytes();
    }

    private boolean followsReadOfSameKey(SessionOperation.Writing<?> write) {
        for (SessionOperation.Reading<?> read : readsInFlight) {
            if (write.touches(read.key)) {
                return true;
            }
        }
        return false;
    }

    private void send(SessionOperation<?> operation, SessionService to) {
        // The start of the loop's iteration saves a clock reading. An earlier time only shortens the session's lease.
        operation.begin(frontEnd.iterationNanos());
        bytesInFlight += operation.bytes;
        sent.add(operation);
        if (operation instanceof SessionOperation.Writing<?> write) {
            write.number = write.number == 0 ? ++lastNumber : write.number;
            if (arrives(Interference.Message.WRITE)) {
                send(write, to);
            }
        } else if (operation instanceof SessionOperation.Reading<?> read) {
            readsInFlight.add(read);
            if (arrives(Interference.Message.OTHER)) {
                send(read, to);
            }
        }
    }

    private void send(SessionOperation.Writing<?> write, SessionService to) {
        // A repeated write may already be applied. The member's state then has its answer.
        Optional<ValidationResult.Answer> known =
                write.sends == 1 ? Optional.empty() : to.state().answer(session, write.number);
        if (known.isPresent()) {
            answered(write, known.get().index(), known.get().result(), to);
        } else {
            to.submit(write.request(session, acknowledged));
        }
    }

    private void send(SessionOperation.Reading<?> read, SessionService to) {
        // ANY accepts the member's present state. Other reads first get the index that they must show from the leader,
        // and then a quorum's confirmation that it still leads.
        if (read.mode == Read.ANY) {
            onProgress();
            return;
        }
        int over = connection;
        to.joinRound(
                session,
                index -> {
                    if (over == connection) {
                        read.index = index;
                        to.wakeAt(index, session);
                    }
                },
                whileConnected(() -> {
                    read.confirmed = true;
                    answer();
                }));
    }

    // ---- answers

    @Override
    public void onApplied(long operation, long index, Result result) {
        SessionOperation.Writing<?> write = withoutResult(operation);
        SessionService from = sessionService();
        if (write != null && from != null) {
            write.applied(index, result, from.state());
        }
        onProgress();
    }

    @Override
    public void onAnswered(long operation, long index, Result result) {
        SessionOperation.Writing<?> write = withoutResult(operation);
        SessionService from = sessionService();
        if (write != null && from != null && write.result == null) {
            answered(write, index, result, from);
        }
    }

    private void answered(SessionOperation.Writing<?> write, long index, Result result, SessionService from) {
        write.answered(index, result);
        from.wakeAt(index, session);
    }

    private SessionOperation.@Nullable Writing<?> withoutResult(long number) {
        for (SessionOperation<?> operation : sent) {
            if (operation instanceof SessionOperation.Writing<?> write && write.number == number) {
                return write;
            }
        }
        return null;
    }

    /** Lets operations take their results as far as the state allows. */
    @Override
    public void onProgress() {
        SessionService from = sessionService();
        while (from != null && !sent.isEmpty() && sent.element().capture(from.state())) {
            captured.add(sent.remove());
        }
        answer();
    }

    private void answer() {
        for (SessionOperation<?> next = captured.peek(); next != null && next.confirmed; next = captured.peek()) {
            if (!isAnswered(next)) {
                return;
            }
            captured.remove();
            finish(next);
        }
    }

    private void finish(SessionOperation<?> operation) {
        bytesInFlight -= operation.bytes;
        outbox.release(operation.bytes);
        if (operation instanceof SessionOperation.Writing<?> write) {
            acknowledged = write.number;
        } else {
            readsInFlight.remove();
        }
        seen = Math.max(seen, operation.index);
        if (operation.isProof()) {
            renewal.confirmed(operation.sentNanos);
        }
        outbox.offer(operation::complete);
        if (!waiting.isEmpty() || core.closing) {
            // Pump later, because the member is in the middle of a step. That also lets a closing session proceed.
            frontEnd.submit(eventLoop, core::pump);
        }
    }

    /**
     * Returns whether the answer arrives and ends the operation. Ends the session if the answer says that it is gone,
     * and breaks the connection if the write must be sent again.
     */
    private boolean isAnswered(SessionOperation<?> operation) {
        if (!(operation instanceof SessionOperation.Writing<?> write)) {
            return arrives(Interference.Message.OTHER);
        } else if (!arrives(Interference.Message.WRITE_REPLY)) {
            return false;
        } else if (write.result instanceof Result.SessionGone) {
            core.onGone();
            return false;
        } else if (write.result instanceof Result.OutOfOrder || write.result instanceof Result.Forgotten) {
            log.warn(
                    "operation {} of session {} was answered by {}; it is sent again",
                    write.number,
                    session,
                    write.result);
            core.breakOff();
            return false;
        }
        return true;
    }

    private void fail(SessionOperation<?> operation, RuntimeException failure) {
        outbox.offer(() -> operation.future.completeExceptionally(failure));
    }

    @Override
    public void onGone() {
        if (arrives(Interference.Message.OTHER)) {
            core.onGone();
        }
    }

    @Override
    public void onDropped() {
        dropped = true;
    }

    // ---- the end

    /**
     * Fails the waiting operations, because the ensemble is older than what the session has seen. Writes that were sent
     * keep their numbers, in case the session finds the ensemble that it knew after all.
     */
    void failStale(RuntimeException stale, RuntimeException unknown) {
        for (SessionOperation<?> operation : List.copyOf(waiting)) {
            if (operation.mayFail()) {
                drop(operation, stale);
            } else if (operation.isOfUnknownOutcome()) {
                fail(operation, unknown);
            }
        }
    }

    /** Fails the waiting operations that cannot have had an effect. */
    void failWithoutEffect(RuntimeException failure) {
        for (SessionOperation<?> operation : List.copyOf(waiting)) {
            if (operation.mayFail()) {
                drop(operation, failure);
            }
        }
    }

    private void drop(SessionOperation<?> operation, RuntimeException failure) {
        waiting.remove(operation);
        outbox.release(operation.bytes);
        fail(operation, failure);
    }

    List<SessionOperation<?>> removeAll() {
        List<SessionOperation<?>> unanswered = new ArrayList<>(waiting);
        waiting.clear();
        unanswered.forEach(operation -> outbox.release(operation.bytes));
        return unanswered;
    }

    // ---- faults

    /** Lets messages get lost from now on, or none if {@code present} is {@code null}. */
    void interfere(@Nullable Interference present) {
        interference = present;
        if (lostMessages || delivery(Interference.Message.CONNECT) == Interference.Delivery.BREAKS_CONNECTION) {
            core.detach();
        }
        core.reconsider();
    }

    boolean mayConnect() {
        return delivery(Interference.Message.CONNECT) == Interference.Delivery.ARRIVES;
    }

    private Interference.Delivery delivery(Interference.Message message) {
        return interference == null ? Interference.Delivery.ARRIVES : interference.deliveryOf(message);
    }

    /** Returns whether a test lets a message through. The test may also break the connection, which happens here. */
    private boolean arrives(Interference.Message message) {
        if (interference == null) {
            return true;
        }
        Interference.Delivery delivery = delivery(message);
        lostMessages |= delivery == Interference.Delivery.IS_LOST;
        if (delivery == Interference.Delivery.BREAKS_CONNECTION) {
            core.breakOff();
        }
        return delivery == Interference.Delivery.ARRIVES;
    }
}
