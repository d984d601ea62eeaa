package io.quorate.queue;

import static io.quorate.spi.kit.BackendText.printable;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitFailedException.Reason;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.TooLargeException;
import io.quorate.lease.TicketNote;
import io.quorate.queue.internal.StoredTask;
import io.quorate.recipe.AuditedAction;
import io.quorate.recipe.CallSession;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.Generation;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Snapshot;
import io.quorate.spi.TicketName;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Reads and changes the backend entries of one task queue. Each task is one entry, and each change replaces that entry
 * by one with the next version in its key. A task also occupies a numbered <i>slot</i> entry, which enforces the
 * capacity. Safe for use by many threads.
 *
 * <p>Waiting tasks are below {@code keys.open()}, beside one ticket (an entry that ends with its session) for each
 * consumer. Tasks in progress are below {@code keys.taken()}, and name their consumer's ticket. Task keys begin with
 * {@code ~}.
 *
 * <p>A task counts its {@code deliveries}, and how many of them were {@code released} without a failure. The difference
 * is its failures. At their limit it is <i>exhausted</i>. Without a consumer it is then <i>set aside</i>: it stays
 * below {@code keys.taken()} and keeps its slot until it is put back or deleted.
 */
final class TaskStore {

    /**
     * The largest payload that is part of the task's entry, which every waiting consumer reads and every change writes
     * again.
     */
    static final int MAX_BYTES_HERE = 1024;

    /** The number of slots that are tried before all of them are listed. */
    private static final int ATTEMPTS = 3;

    private final RecipeContext context;
    private final String name;
    private final TaskKeys keys;
    private final AtomicLong ids;

    /**
     * Creates the store of a queue. Sends no request.
     *
     * @param ids counts the tasks that the client has put, into any queue
     */
    TaskStore(RecipeContext context, String name, TaskKeys keys, AtomicLong ids) {
        this.context = context;
        this.name = name;
        this.keys = keys;
        this.ids = ids;
    }

    String name() {
        return name;
    }

    TaskKeys keys() {
        return keys;
    }

    // ---- putting

    /** Adds a task; fails if there is no room. */
    CompletableFuture<Void> put(Bytes payload, TaskQueueSettings settings) {
        if (payload.size() > TaskQueue.MAX_PAYLOAD_BYTES) {
            throw new TooLargeException(
                    "bytes in a task of queue '" + name + "'", TaskQueue.MAX_PAYLOAD_BYTES, payload.size());
        }
        return CallSession.run(context, session -> new Putting(session, payload, settings).attempt(ATTEMPTS));
    }

    /** The search for a slot on one session. */
    private final class Putting {

        private final Session session;
        private final Bytes payload;
        private final TaskQueueSettings settings;

        Putting(Session session, Bytes payload, TaskQueueSettings settings) {
            this.session = session;
            this.payload = payload;
            this.settings = settings;
        }

        CompletableFuture<Void> attempt(int attempts) {
            long number = ids.incrementAndGet();
            int slot = scattered(number);
            CompletableFuture<Void> attempt = attempts > 0 ? commit(number, slot) : search(number, slot);
            // The other keys are unique to this client, so a conflict means that the slot was taken.
            return attempt.exceptionallyCompose(Failures.ifOutdated(() -> attempt(attempts - 1)));
        }

        /** Returns a slot that is far from those of the tasks that this client has put before. */
        private int scattered(long number) {
            // Fibonacci hashing, scaled to the capacity.
            int hash = (int) (session.id().value() + number) * 0x9E3779B9;
            return (int) ((Integer.toUnsignedLong(hash) * settings.capacity()) >>> Integer.SIZE);
        }

        private CompletableFuture<Void> commit(long number, int slot) {
            return commit(number, slot, new Op.Create(keys.slot(slot), null, Op.Lifetime.PERSISTENT));
        }

        private CompletableFuture<Void> commit(long number, int slot, Op slotChange) {
            String id = idPrefix(session) + "-" + number;
            boolean here = payload.size() <= MAX_BYTES_HERE;
            // Version, order, deliveries and releases begin at 0. Readers take the order and the time from the entry.
            StoredTask task = new StoredTask(
                    keys.open(),
                    id,
                    0,
                    0,
                    Instant.EPOCH,
                    slot,
                    0,
                    settings.maxDeliveries(),
                    0,
                    Duration.ZERO,
                    Optional.empty(),
                    here ? Optional.of(payload) : Optional.empty());
            Commit.Builder commit = Commit.builder().op(slotChange).create(task.key(), task.value());
            if (!here) {
                commit.create(keys.payload(id), payload);
            }
            return session.commit(commit.build()).thenApply(done -> null);
        }

        /** Looks for a free slot, beginning at {@code first}. */
        private CompletableFuture<Void> search(long number, int first) {
            return session.list(keys.slots(), Listing.Content.ENTRIES, Read.SYNCED)
                    .thenCompose(listing -> {
                        Map<Key, Entry> taken = new HashMap<>();
                        listing.entries().forEach(entry -> taken.put(entry.key(), entry));
                        Optional<Integer> free = IntStream.range(0, settings.capacity())
                                .mapToObj(offset -> (first + offset) % settings.capacity())
                                .filter(slot -> !taken.containsKey(keys.slot(slot)))
                                .findFirst();
                        return free.map(slot -> commit(number, slot)).orElseGet(() -> reclaim(number, taken));
                    });
        }

        /**
         * Uses a slot without a task, which remains if an operator has deleted the task. Without one, the queue is
         * full.
         */
        private CompletableFuture<Void> reclaim(long number, Map<Key, Entry> taken) {
            return session.snapshot(keys.tasks()).thenCompose(snapshot -> {
                Tasks tasks = new Tasks(snapshot);
                Set<Integer> used = new HashSet<>();
                tasks.all.forEach(task -> used.add(task.slot()));
                for (int slot = 0; slot < settings.capacity(); slot++) {
                    Entry abandoned = taken.get(keys.slot(slot));
                    if (abandoned != null && !used.contains(slot) && tasks.isComplete) {
                        return commit(number, slot, new Op.Update(abandoned.key(), null, abandoned.modRevision()));
                    }
                }
                return CompletableFuture.failedFuture(new TaskQueueFullException(name, settings.capacity(), (int)
                        tasks.all.stream().filter(tasks::isSetAside).count()));
            });
        }
    }

    // ---- changing

    /** Returns the version of a free task that a consumer creates when it takes the task. */
    StoredTask taken(StoredTask task, String ticket) {
        return task.next(keys.taken(), task.deliveries() + 1, task.released(), Duration.ZERO, Optional.of(ticket));
    }

    /** Returns the version of a task whose delivery has failed. It waits for its next delivery, or is set aside. */
    StoredTask failed(StoredTask task, TaskQueueSettings settings) {
        return task.isExhausted()
                ? task.next(keys.taken(), task.deliveries(), task.released(), Duration.ZERO, Optional.empty())
                : delayed(task, settings.retryDelay(task.failures()));
    }

    /** Returns the version of a task whose failure does not count, because its consumer is probably at fault. */
    StoredTask failedOnSuspect(StoredTask task, TaskQueueSettings settings) {
        Duration delay = settings.retryDelay(task.deliveries()).truncatedTo(ChronoUnit.MILLIS);
        return task.next(keys.open(), task.deliveries(), task.released() + 1, delay, Optional.empty());
    }

    /** Returns the version of a task that waits for some time before its next delivery. */
    StoredTask delayed(StoredTask task, Duration delay) {
        Duration stored = delay.truncatedTo(ChronoUnit.MILLIS);
        return task.next(keys.open(), task.deliveries(), task.released(), stored, Optional.empty());
    }

    /** Returns the version of a task that its consumer releases without a failure. */
    StoredTask released(StoredTask task) {
        return waiting(task, task.deliveries(), task.released() + 1);
    }

    /** Returns the version of a task that was taken, but that no caller has received. */
    StoredTask withdrawn(StoredTask task) {
        return waiting(task, task.deliveries() - 1, task.released());
    }

    private StoredTask waiting(StoredTask task, int deliveries, int released) {
        return task.next(keys.open(), deliveries, released, Duration.ZERO, Optional.empty());
    }

    /** Removes the keys of the queue if it has neither tasks nor consumers. The future never fails. */
    CompletableFuture<Void> removeIfEmpty() {
        Session session = context.openSession();
        return session == null
                ? CompletableFuture.completedFuture(null)
                : RecipeKeys.removeEmpty(session, keys.parents());
    }

    /** Returns a commit that replaces a version of a task by the next one, if it is still the present version. */
    static Commit.Builder replacing(StoredTask task, StoredTask next) {
        return Commit.builder().delete(task.key()).create(next.key(), next.value());
    }

    /** Commits the removal of a task together with other guards and changes, which come first in the commit. */
    CompletableFuture<CommitResult> remove(Session session, StoredTask task, List<Guard> guards, List<Op> changes) {
        return remove(session::commit, keysOf(task), guards, changes);
    }

    /**
     * Returns all keys of a task, its own entry first. {@code payload()} is empty if the payload has a separate entry.
     */
    private List<Key> keysOf(StoredTask task) {
        List<Key> obsolete = new ArrayList<>(List.of(task.key(), keys.slot(task.slot())));
        if (task.payload().isEmpty()) {
            obsolete.add(keys.payload(task.id()));
        }
        return obsolete;
    }

    private CompletableFuture<CommitResult> remove(
            Function<Commit, CompletableFuture<CommitResult>> send,
            List<Key> obsolete,
            List<Guard> guards,
            List<Op> changes) {
        List<Op> all = new ArrayList<>(changes);
        obsolete.forEach(key -> all.add(new Op.Delete(key, Op.ANY_REVISION)));
        return send.apply(new Commit(guards, all)).exceptionallyCompose(failure -> {
            // An operator may have deleted a part of the task, but without its first entry there is no task.
            if (Failures.of(failure) instanceof CommitFailedException refused
                    && refused.reason() == Reason.NO_SUCH_KEY
                    && obsolete.indexOf(refused.key()) > 0) {
                return remove(
                        send,
                        obsolete.stream()
                                .filter(key -> !key.equals(refused.key()))
                                .toList(),
                        guards,
                        changes);
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    /** Deletes a task if it has not changed since the view. */
    CompletableFuture<Boolean> delete(TaskQueue.Task seen) {
        return change(
                seen,
                (session, task) -> remove(
                                commit -> action("task delete", task, seen).commit(session, commit),
                                keysOf(task),
                                List.of(),
                                List.of())
                        .thenCompose(done -> removeIfEmpty().thenApply(removed -> done)));
    }

    /**
     * Offers a task to the consumers again if it has not changed since the view, and no consumer had it then. Resets
     * its counts.
     */
    CompletableFuture<Boolean> putBack(TaskQueue.Task seen) {
        return seen.consumer().isPresent()
                ? CompletableFuture.completedFuture(false)
                : change(
                        seen,
                        (session, task) -> action("task put back", task, seen)
                                .commit(
                                        session,
                                        replacing(task, waiting(task, 0, 0)).build()));
    }

    private AuditedAction action(String action, StoredTask task, TaskQueue.Task seen) {
        return context.auditLog()
                .routineAction(action, name + ": " + task.id())
                .replacing(seen.deliveries() + " deliveries");
    }

    /** A change of a task, which fails if the task has changed. */
    private interface Change {
        CompletableFuture<CommitResult> begin(Session session, StoredTask task);
    }

    private CompletableFuture<Boolean> change(TaskQueue.Task seen, Change change) {
        Key key = seen.key();
        return CallSession.run(
                context,
                session -> session.get(key, Read.SYNCED).thenCompose(entry -> {
                    Optional<StoredTask> task = entry.flatMap(StoredTask::read);
                    if (task.isEmpty() || !key.startsWith(keys.tasks())) {
                        return CompletableFuture.completedFuture(false);
                    }
                    return change.begin(session, task.get())
                            .thenApply(done -> true)
                            .exceptionallyCompose(failure -> {
                                boolean changed = Failures.of(failure) instanceof CommitFailedException refused
                                        && refused.key().equals(key);
                                return changed
                                        ? CompletableFuture.completedFuture(false)
                                        : CompletableFuture.failedFuture(failure);
                            });
                }));
    }

    // ---- reading

    /** The tasks and consumers of a queue at one revision. */
    private static final class Tasks {
        private final Map<String, String> owners = new HashMap<>();
        private final List<StoredTask> all = new ArrayList<>();

        /** Whether all tasks were readable. If not, a slot that seems abandoned may belong to one of them. */
        private boolean isComplete = true;

        Tasks(Snapshot snapshot) {
            for (Entry entry : snapshot.entries()) {
                if (TicketName.isReserved(entry.key().name())) {
                    owners.put(entry.key().name(), TicketNote.of(entry.value()).owner());
                } else if (entry.key().name().startsWith("~")) {
                    Optional<StoredTask> task = StoredTask.read(entry);
                    task.ifPresent(all::add);
                    isComplete &= task.isPresent();
                }
            }
            all.sort(StoredTask.OLDEST_FIRST);
        }

        /** Returns the owner name of the client that works on a task, if one does. */
        Optional<String> owner(StoredTask task) {
            return task.consumer().map(owners::get);
        }

        boolean isSetAside(StoredTask task) {
            return task.isExhausted() && owner(task).isEmpty();
        }
    }

    /** Reads all tasks. */
    CompletableFuture<TaskQueue.View> view() {
        return context.call(session -> session.snapshot(keys.root()).thenApply(this::view));
    }

    private TaskQueue.View view(Snapshot snapshot) {
        Tasks tasks = new Tasks(snapshot);
        Map<Key, Bytes> values = new HashMap<>();
        snapshot.entries().forEach(entry -> entry.optionalValue().ifPresent(value -> values.put(entry.key(), value)));
        List<TaskQueue.Task> waiting = new ArrayList<>();
        List<TaskQueue.Task> taken = new ArrayList<>();
        List<TaskQueue.Task> setAside = new ArrayList<>();
        for (StoredTask task : tasks.all) {
            Optional<String> owner = tasks.owner(task);
            List<TaskQueue.Task> list = owner.isPresent() ? taken : task.isExhausted() ? setAside : waiting;
            list.add(new TaskQueue.Task(
                    task.key(),
                    task.payload().orElseGet(() -> values.getOrDefault(keys.payload(task.id()), Bytes.EMPTY)),
                    task.deliveries(),
                    task.since(),
                    owner));
        }
        return new TaskQueue.View(waiting, taken, setAside);
    }

    @Override
    public String toString() {
        return printable("task queue '" + name + "'");
    }

    /**
     * Returns the part of a task's id that identifies the session. Session ids may repeat after a restore or a move to
     * another backend. Each of those begins a new generation, so the prefix includes its start, unless it is the first.
     */
    private static String idPrefix(Session session) {
        long generation = Generation.of(session).start();
        long id = session.id().value();
        return generation == 0
                ? Long.toHexString(id)
                : Long.toHexString(generation) + HexFormat.of().toHexDigits(id);
    }
}
