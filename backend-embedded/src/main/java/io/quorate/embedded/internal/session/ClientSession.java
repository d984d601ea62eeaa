package io.quorate.embedded.internal.session;

import static io.quorate.internal.Printable.printable;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.SessionId;
import io.quorate.Subscription;
import io.quorate.TooLargeException;
import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.BackupSupport;
import io.quorate.spi.Capabilities;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticker;
import io.quorate.spi.Ticket;
import io.quorate.spi.TicketName;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchListener;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Implements {@link Session} on the members of this process. Any thread may call it. Each call checks its arguments and
 * submits a command to the ensemble's loop, which runs all members and sessions. There the {@code SessionCore} carries
 * out the commands in the order of the calls.
 */
public final class ClientSession implements Session {

    private static final Logger log = EscapingLogger.of(ClientSession.class);

    /** No larger commit fits into a transaction. It is not sent, because the leader may have no heap to receive it. */
    private static final long MAX_REQUEST_BYTES = 2L * TreeLimits.HARD_TXN_BYTES;

    /** A queue's key of at most so many characters is short and shallow enough to have a ticket below it. */
    private static final int ALWAYS_HAS_ROOM = 2 * Key.MAX_DEPTH - 2;

    final EmbeddedBackend backend;
    final FrontEnd frontEnd;
    final ClosableEventLoop eventLoop;
    final Namespace namespace;
    final VisibleSessionState state;

    /** Tracks until when the session is certain to live, which is the deadline of its leases. */
    final SessionProof renewal;

    /** This session's part of the limits on pending operations, beyond which a call fails as overloaded. */
    final AdmissionControl.Share share;

    final SessionCore core;
    private final SessionOptions options;
    private final SessionId id;
    private volatile boolean closing;

    ClientSession(
            EmbeddedBackend backend, ClosableEventLoop eventLoop, SessionOptions options, long id, long sentNanos) {
        this.backend = backend;
        this.frontEnd = backend.frontEnd;
        this.eventLoop = eventLoop;
        this.options = options;
        this.namespace = new Namespace(options.namespace());
        this.id = new SessionId(id);
        this.state = new VisibleSessionState(toString());
        this.renewal = new SessionProof(options.timeout(), sentNanos);
        this.share = frontEnd.admission.newShare();
        this.core = new SessionCore(this);
    }

    // ---- what is known without asking

    @Override
    public SessionId id() {
        return id;
    }

    @Override
    public SessionOptions options() {
        return options;
    }

    @Override
    public Capabilities capabilities() {
        return EmbeddedBackend.CAPABILITIES;
    }

    @Override
    public SessionState state() {
        return state.get();
    }

    @Override
    public long provenUntilNanos() {
        return renewal.provenUntil;
    }

    @Override
    public Ticker ticker() {
        return frontEnd.ticker;
    }

    @Override
    public EventLoop eventLoop() {
        return eventLoop;
    }

    @Override
    public Subscription onState(Consumer<SessionState> listener) {
        return state.onChange(listener);
    }

    // ---- operations

    @Override
    public CompletableFuture<Optional<Entry>> get(Key key, Read mode) {
        refuseRoot(key, "read");
        Key absolute = namespace.absolute(key);
        return submit(new SessionOperation.Reading<Optional<Entry>>(
                mode, absolute, tree -> tree.get(absolute), entry -> entry.map(namespace::relative)));
    }

    @Override
    public CompletableFuture<Listing> list(Key parent, Listing.Content content, Read mode) {
        Key absolute = namespace.absolute(parent);
        return submit(new SessionOperation.Reading<>(
                mode, absolute, tree -> tree.list(absolute, content), listing -> namespace.relative(parent, listing)));
    }

    @Override
    public CompletableFuture<Snapshot> snapshot(Key prefix) {
        Key absolute = namespace.absolute(prefix);
        return submit(new SessionOperation.Reading<>(
                Read.LATEST,
                absolute,
                tree -> tree.snapshot(absolute),
                snapshot -> namespace.relative(prefix, snapshot)));
    }

    @Override
    public CompletableFuture<CommitResult> commit(Commit commit) {
        capabilities().check(commit);
        SessionOperation.Committing operation = new SessionOperation.Committing(commit, namespace.absolute(commit));
        if (operation.bytes > MAX_REQUEST_BYTES) {
            return CompletableFuture.failedFuture(
                    new TooLargeException(LimitKind.TXN_BYTES.what(), TreeLimits.HARD_TXN_BYTES, operation.bytes));
        }
        return submit(operation);
    }

    @Override
    public CompletableFuture<List<Ticket>> enqueueAll(
            List<Key> queues, String label, @Nullable Bytes value, boolean listsAhead) {
        List<Key> all = List.copyOf(queues);
        capabilities().check(all);
        TicketName.checkLabel(label);
        List<Key> absolute = new ArrayList<>(all.size());
        for (Key queue : all) {
            absolute.add(absoluteQueue(queue, label, value));
        }
        return submit(new SessionOperation.Enqueuing(this, all, absolute, label, value, listsAhead));
    }

    private Key absoluteQueue(Key queue, String label, @Nullable Bytes value) {
        refuseRoot(queue, "queued on");
        TicketName.refuseReserved(queue);
        capabilities().check(queue, value);
        Key absolute = namespace.absolute(queue);
        if (absolute.toString().length() > ALWAYS_HAS_ROOM) {
            // This throws if the key is too long or too deep for a ticket below it, so that the leader need not refuse
            // it. The name has the longest sequence number.
            absolute.child(new TicketName(label, "0".repeat(32), Integer.MIN_VALUE).toString());
        }
        return absolute;
    }

    @Override
    public CompletableFuture<Void> dequeue(Ticket ticket) {
        if (!ticket.owner().equals(id)) {
            throw new IllegalArgumentException(
                    printable(ticket.key() + " belongs to session " + ticket.owner() + ", not to " + id));
        }
        SessionOperation<@Nullable Void> removal = new SessionOperation.Dequeuing(namespace.absolute(ticket.key()));
        if (isOver()) {
            return CompletableFuture.failedFuture(over());
        }
        // Ignore the limits: if overload refused this removal, the ticket would block its queue.
        share.admitAnyway();
        return add(removal);
    }

    private static void refuseRoot(Key key, String verb) {
        if (key.isRoot()) {
            throw new InvalidKeyException("/", "the root cannot be " + verb, 0);
        }
    }

    private <T extends @Nullable Object> CompletableFuture<T> submit(SessionOperation<T> operation) {
        if (isOver()) {
            return CompletableFuture.failedFuture(over());
        }
        try {
            share.admit(operation.bytes);
        } catch (BackendUnavailableException e) {
            return CompletableFuture.failedFuture(e);
        }
        return add(operation);
    }

    private <T extends @Nullable Object> CompletableFuture<T> add(SessionOperation<T> operation) {
        frontEnd.submit(eventLoop, () -> core.link.add(operation));
        return operation.future;
    }

    @Override
    public Watch watch(Key key, Watch.Scope scope, WatchListener listener) {
        if (scope != Watch.Scope.SUBTREE) {
            refuseRoot(key, "watched in this scope");
        }
        return open(new ClientWatch(this, key, new ClientWatch.Place(namespace.absolute(key), scope), listener));
    }

    @Override
    public Key location() {
        return namespace.root();
    }

    @Override
    public Watch watchAbsolute(Key key, WatchListener listener) {
        refuseRoot(key, "watched in this scope");
        return open(new ClientWatch(this, key, new ClientWatch.Place(key, Watch.Scope.ENTRY, true), listener));
    }

    @Override
    public <T> Optional<T> unwrap(Class<T> type) {
        return type == BackupSupport.class
                ? Optional.of(type.cast(new SessionBackups(this)))
                : Session.super.unwrap(type);
    }

    private Watch open(ClientWatch watch) {
        if (isOver()) {
            throw over();
        }
        watch.admit();
        frontEnd.submit(eventLoop, () -> core.add(watch));
        return watch;
    }

    /**
     * Returns whether a key is that of a ticket of this session. The id of a ticket begins with the number of its
     * session.
     */
    boolean isOwnTicket(Key key) {
        return TicketName.parse(key.name())
                .filter(name -> HexFormat.fromHexDigitsToLong(name.id(), 0, 2 * Long.BYTES) == id.value())
                .isPresent();
    }

    // ---- the end

    @Override
    public CompletableFuture<Void> closeAsync() {
        if (!closing) {
            closing = true;
            frontEnd.submit(eventLoop, core::requestClose);
        }
        return core.end.copy();
    }

    @Override
    public void close() {
        frontEnd.awaitEnd(
                closeAsync(),
                List.of(eventLoop),
                e -> log.warn("{} was not closed in time; the ensemble will expire it", this, e));
    }

    QuorateException unknown() {
        return new OutcomeUnknownException(
                "it is unknown whether the commit happened, because its reply was lost with session " + id
                        + "; read before retrying",
                null);
    }

    private boolean isOver() {
        return closing || state.get().isTerminal();
    }

    /** Returns the failure for a call after the end of the session. */
    QuorateException over() {
        return state.get() == SessionState.EXPIRED ? new SessionExpiredException(id) : new SessionClosedException(id);
    }

    /** Returns the watched keys, for display. Unlike the other methods, only the ensemble's loop may call it. */
    public List<String> openWatches() {
        return core.link.watches.names();
    }

    /** Returns the client that has opened the session. */
    public EmbeddedBackend client() {
        return backend;
    }

    /** Lets a test drop messages of this session from now on; {@code null} ends that. */
    public void interfere(@Nullable Interference present) {
        frontEnd.submit(eventLoop, () -> core.link.interfere(present));
    }

    @Override
    public String toString() {
        return "session " + id + " of " + options.ownerName();
    }
}
