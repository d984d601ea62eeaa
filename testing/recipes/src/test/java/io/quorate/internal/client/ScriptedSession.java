package io.quorate.internal.client;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionId;
import io.quorate.Subscription;
import io.quorate.spi.Capabilities;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Listing;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticker;
import io.quorate.spi.Ticket;
import io.quorate.spi.TicketName;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A session that does what a test tells it to, and nothing else: for the interleavings that a backend shows once in a
 * thousand runs. The thread of the test is its event loop.
 */
public class ScriptedSession implements Session {

    private static final SessionOptions OPTIONS =
            SessionOptions.builder("scripted").build();

    public static final SessionId ID = new SessionId(7);

    public final List<CompletableFuture<Ticket>> enqueued = new ArrayList<>();
    public final List<Key> dequeued = new ArrayList<>();
    public final List<CompletableFuture<Void>> removals = new ArrayList<>();
    public final List<CompletableFuture<Optional<Entry>>> reads = new ArrayList<>();
    public final List<Runnable> timers = new ArrayList<>();

    /** The delays of all timers that were set. */
    public final List<Duration> delays = new ArrayList<>();

    public final List<CompletableFuture<Listing>> listings = new ArrayList<>();
    public final List<CompletableFuture<CommitResult>> commits = new ArrayList<>();

    /** The listeners of the present watches. */
    public final Map<Key, WatchListener> watched = new LinkedHashMap<>();

    public final List<Consumer<SessionState>> stateListeners = new ArrayList<>();
    private SessionState state = SessionState.CONNECTED;
    private long revision;
    private final List<Runnable> tasks = new ArrayList<>();
    public boolean proven = true;

    /** The time of the ticker. A proof lasts until 1,000. */
    public long nanos;

    /** Whether the event loop rejects tasks and timers, as after the end of the session. */
    public boolean isStopped;

    /** The modes of all reads and listings. */
    public final List<Read> modes = new ArrayList<>();

    /** The requests behind {@link #commits}. */
    public final List<Commit> committed = new ArrayList<>();

    /** Whether a task of the event loop runs where it is handed over; if not, by {@link #runTasks()}. */
    public boolean atOnce = true;

    public Runnable onEnqueue = () -> {};

    public static QueueEntry place(Key queue, int sequence) {
        TicketName name = new TicketName("x", "0".repeat(32), sequence);
        return new QueueEntry(queue.child(name.toString()), name);
    }

    /** Changes the state without telling anybody yet. */
    public void silently(SessionState next) {
        state = next;
    }

    public void becomes(SessionState next) {
        state = next;
        List.copyOf(stateListeners).forEach(listener -> listener.accept(next));
    }

    /** Tells whoever watches a ticket that it is there: for the first time, or after a gap. */
    public void seen(Key queue, int sequence, boolean initial) {
        tell(queue, sequence, initial, new WatchBatch.Change.Put(entry(queue, sequence, "owner")));
    }

    /** Tells whoever watches a ticket that its value has changed. */
    public void changed(Key queue, int sequence, Bytes value) {
        tell(queue, sequence, false, new WatchBatch.Change.Put(entry(queue, sequence, value.utf8())));
    }

    /** Tells whoever watches a ticket that it is gone. */
    public void gone(Key queue, int sequence) {
        gone(queue, sequence, Optional.empty());
    }

    /** Tells whoever watches a ticket that it is gone, and which one is now the first. */
    public void gone(Key queue, int sequence, int first) {
        gone(queue, sequence, Optional.of(place(queue, first)));
    }

    private void gone(Key queue, int sequence, Optional<QueueEntry> first) {
        Key key = place(queue, sequence).key();
        requireNonNull(watched.get(key), "nobody watches " + key)
                .onBatch(new WatchBatch(++revision, false, false, List.of(new WatchBatch.Change.Removed(key, first))));
    }

    /** Tells whoever begins to watch a ticket that it is not there. */
    public void absent(Key queue, int sequence) {
        Key key = place(queue, sequence).key();
        requireNonNull(watched.get(key)).onBatch(new WatchBatch(++revision, true, false, List.of()));
    }

    private void tell(Key queue, int sequence, boolean initial, WatchBatch.Change change) {
        Key key = place(queue, sequence).key();
        requireNonNull(watched.get(key), "nobody watches " + key)
                .onBatch(new WatchBatch(++revision, initial, !initial, List.of(change)));
    }

    private static Entry entry(Key queue, int sequence, String value) {
        return new Entry(place(queue, sequence).key(), Bytes.utf8(value), 1, 1, ID, Instant.EPOCH);
    }

    public boolean isWatched(Key queue, int sequence) {
        return watched.containsKey(place(queue, sequence).key());
    }

    /** Answers the given listing. */
    public void listed(int index, Key queue, int... sequences) {
        List<Key> keys = Arrays.stream(sequences)
                .mapToObj(sequence -> place(queue, sequence).key())
                .toList();
        listings.get(index).complete(new Listing(queue, true, keys, List.of()));
    }

    /** Answers the given enqueue operation. */
    public void ticket(int index, Key queue, int sequence, int... ahead) {
        ticketAt(100L + sequence, index, queue, sequence, ahead);
    }

    /**
     * Answers the given enqueue operation with a ticket of the given revision, for queues whose sequence starts anew.
     */
    public void ticketAt(long created, int index, Key queue, int sequence, int... ahead) {
        List<QueueEntry> before =
                Arrays.stream(ahead).mapToObj(other -> place(queue, other)).toList();
        enqueued.get(index).complete(new Ticket(queue, place(queue, sequence), created, ID, before));
    }

    /** Tells whoever watches a whole queue. */
    public void tellOfAll(Key queue, boolean initial, List<WatchBatch.Change> changes) {
        requireNonNull(watched.get(queue), "nobody watches " + queue)
                .onBatch(new WatchBatch(++revision, initial, false, changes));
    }

    /** Tells whoever watches the setting of a queue that there are none yet. */
    public void noTerms(Key key) {
        requireNonNull(watched.get(key)).onBatch(new WatchBatch(++revision, true, false, List.of()));
    }

    /** Tells whoever watches the setting of a queue what they are. */
    public void termsAre(Key key, String value) {
        Entry setting = new Entry(key, Bytes.utf8(value), 1, 1, null, Instant.EPOCH);
        requireNonNull(watched.get(key))
                .onBatch(new WatchBatch(++revision, false, false, List.of(new WatchBatch.Change.Put(setting))));
    }

    /** Tells whoever watches something that the watch has come to its end. */
    public void watchEnds(Key key, QuorateException cause) {
        requireNonNull(watched.remove(key)).onEnd(cause);
    }

    public void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove(0).run();
        }
    }

    /** Confirms all removals that were asked for. */
    public void answerDequeues() {
        List<CompletableFuture<Void>> asked = List.copyOf(removals);
        removals.clear();
        asked.forEach(answer -> answer.complete(null));
    }

    public void runTimers() {
        List<Runnable> due = List.copyOf(timers);
        timers.clear();
        due.forEach(Runnable::run);
    }

    @Override
    public SessionId id() {
        return ID;
    }

    @Override
    public SessionOptions options() {
        return OPTIONS;
    }

    @Override
    public Capabilities capabilities() {
        return new Capabilities(1024, 128, Duration.ofSeconds(1), Duration.ofSeconds(60));
    }

    @Override
    public SessionState state() {
        return state;
    }

    @Override
    public long provenUntilNanos() {
        return proven ? 1_000 : -1_000;
    }

    @Override
    public Ticker ticker() {
        return () -> nanos;
    }

    @Override
    public EventLoop eventLoop() {
        return new EventLoop() {
            @Override
            public void execute(Runnable task) {
                ensureRunning();
                if (atOnce) {
                    task.run();
                } else {
                    tasks.add(task);
                }
            }

            @Override
            public Subscription schedule(Runnable task, Duration delay) {
                ensureRunning();
                timers.add(task);
                delays.add(delay);
                return () -> timers.remove(task);
            }

            @Override
            public Ticker ticker() {
                return ScriptedSession.this.ticker();
            }

            @Override
            public boolean inEventLoop() {
                return isOnEventLoop();
            }
        };
    }

    protected boolean isOnEventLoop() {
        return true;
    }

    private void ensureRunning() {
        if (isStopped) {
            throw new RejectedExecutionException("the event loop has stopped");
        }
    }

    @Override
    public Subscription onState(Consumer<SessionState> listener) {
        stateListeners.add(listener);
        return () -> stateListeners.remove(listener);
    }

    @Override
    public CompletableFuture<Optional<Entry>> get(Key key, Read mode) {
        CompletableFuture<Optional<Entry>> read = new CompletableFuture<>();
        reads.add(read);
        modes.add(mode);
        return read;
    }

    /** Takes a ticket in one queue only. */
    @Override
    public CompletableFuture<List<Ticket>> enqueueAll(
            List<Key> queues, String label, @Nullable Bytes value, boolean listsAhead) {
        if (queues.size() != 1) {
            throw new UnsupportedOperationException("no script takes tickets in " + queues);
        }
        CompletableFuture<Ticket> only = new CompletableFuture<>();
        enqueued.add(only);
        onEnqueue.run();
        CompletableFuture<List<Ticket>> all = only.thenApply(List::of);
        all.whenComplete((tickets, failure) -> {
            if (failure != null) {
                only.cancel(false);
            }
        });
        return all;
    }

    @Override
    public CompletableFuture<Void> dequeue(Ticket ticket) {
        dequeued.add(ticket.key());
        CompletableFuture<Void> answer = new CompletableFuture<>();
        removals.add(answer);
        return answer;
    }

    /** No script restores a namespace. */
    @Override
    public Watch watchAbsolute(Key key, WatchListener listener) {
        Watch watch = watch(key, Watch.Scope.ENTRY, listener);
        watch.close();
        listener.onBatch(new WatchBatch(0, true, false, List.of()));
        return watch;
    }

    @Override
    public Watch watch(Key key, Watch.Scope scope, WatchListener listener) {
        watched.put(key, requireNonNull(listener));
        return new Watch() {
            @Override
            public Key key() {
                return key;
            }

            @Override
            public Watch.Scope scope() {
                return scope;
            }

            @Override
            public void close() {
                watched.remove(key);
            }
        };
    }

    @Override
    public CompletableFuture<Listing> list(Key parent, Listing.Content content, Read mode) {
        CompletableFuture<Listing> listing = new CompletableFuture<>();
        listings.add(listing);
        modes.add(mode);
        return listing;
    }

    @Override
    public CompletableFuture<Snapshot> snapshot(Key prefix) {
        throw new UnsupportedOperationException("not in the script");
    }

    @Override
    public CompletableFuture<CommitResult> commit(Commit commit) {
        CompletableFuture<CommitResult> answer = new CompletableFuture<>();
        commits.add(answer);
        committed.add(commit);
        return answer;
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        becomes(SessionState.CLOSED);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {
        becomes(SessionState.CLOSED);
    }
}
