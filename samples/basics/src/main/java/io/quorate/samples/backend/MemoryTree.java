package io.quorate.samples.backend;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException.Reason;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.SessionId;
import io.quorate.spi.TicketName;
import io.quorate.spi.kit.Exchange;
import io.quorate.spi.kit.KeyRange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entries of a {@link MemoryStore}, and the meaning of each write. Not thread-safe. */
final class MemoryTree {

    private final NavigableMap<Key, Entry> entries = new TreeMap<>();

    /**
     * The creation revisions of the queues and parents that a ticket has created. They are removed when they are empty.
     */
    private final Map<Key, Long> temporary = new HashMap<>();

    private final ObjLongConsumer<Key> onChange;
    private long revision;

    /** The changes of the present write. An empty value is a deletion. */
    private final Map<Key, Optional<Entry>> draft = new HashMap<>();

    MemoryTree(ObjLongConsumer<Key> onChange) {
        this.onChange = onChange;
    }

    long revision() {
        return revision;
    }

    Optional<Entry> get(Key key) {
        return draft.getOrDefault(key, Optional.ofNullable(entries.get(key)));
    }

    Stream<Entry> read(KeyRange range) {
        if (range.depth() == KeyRange.Depth.ENTRY) {
            return Stream.ofNullable(entries.get(range.key()));
        }
        String prefix = range.key().toString();
        return Stream.iterate(
                        entries.ceilingKey(range.key()),
                        key -> key != null && key.toString().startsWith(prefix),
                        entries::higherKey)
                .filter(range::contains)
                .map(entries::get);
    }

    int countOwned() {
        return (int) entries.values().stream().filter(Entry::isSessionOwned).count();
    }

    Exchange.Result apply(Exchange.Write write, SessionId session) {
        try {
            if (write instanceof Exchange.Write.Apply apply) {
                return commit(apply.commit(), session);
            }
            if (write instanceof Exchange.Write.Enqueue enqueue) {
                return enqueue(enqueue, session);
            }
            draft.put(((Exchange.Write.Dequeue) write).ticket(), Optional.empty());
            return new Exchange.Result.Applied(publish());
        } finally {
            draft.clear();
        }
    }

    private Exchange.Result commit(Commit commit, SessionId session) {
        for (int i = 0; i < commit.guards().size(); i++) {
            Guard guard = commit.guards().get(i);
            long expected = guard instanceof Guard.Unchanged unchanged ? unchanged.modRevision() : Op.ANY_REVISION;
            if (check(guard.key(), expected) != null) {
                return new Exchange.Result.Refused(Reason.GUARD_FAILED, i);
            }
        }
        for (int i = 0; i < commit.ops().size(); i++) {
            Reason refusal = change(commit.ops().get(i), session);
            if (refusal != null) {
                return new Exchange.Result.Refused(refusal, i);
            }
        }
        return new Exchange.Result.Applied(publish());
    }

    private @Nullable Reason change(Op op, SessionId session) {
        Key key = op.key();
        if (op instanceof Op.Create create) {
            return create(key, create.value(), create.lifetime() == Op.Lifetime.SESSION ? session : null);
        }
        if (op instanceof Op.Update update) {
            Reason refusal = check(key, update.expectedRevision());
            draft.put(
                    key,
                    get(key).map(old -> new Entry(
                            key, update.value(), old.createRevision(), revision + 1, old.owner(), old.createdAt())));
            return refusal;
        }
        Reason refusal = check(key, ((Op.Delete) op).expectedRevision());
        draft.put(key, Optional.empty());
        return refusal == null && hasChildren(key) ? Reason.HAS_CHILDREN : refusal;
    }

    private @Nullable Reason check(Key key, long expectedRevision) {
        Entry entry = get(key).orElse(null);
        if (entry == null) {
            return Reason.NO_SUCH_KEY;
        }
        return expectedRevision == Op.ANY_REVISION || expectedRevision == entry.modRevision()
                ? null
                : Reason.UNEXPECTED_REVISION;
    }

    /** Creates an entry and its missing parents. */
    private @Nullable Reason create(Key key, @Nullable Bytes value, @Nullable SessionId owner) {
        if (get(key).isPresent()) {
            return Reason.KEY_EXISTS;
        }
        draft.put(key, Optional.of(new Entry(key, value, revision + 1, revision + 1, owner, Instant.now())));
        Key parent = key.parent().orElseThrow();
        if (parent.isRoot()) {
            return null;
        }
        if (get(parent).isEmpty()) {
            return create(parent, null, null);
        }
        return get(parent).orElseThrow().isSessionOwned() ? Reason.PARENT_IS_OWNED : null;
    }

    private boolean hasChildren(Key key) {
        return Stream.concat(read(new KeyRange(key, KeyRange.Depth.CHILDREN)).map(Entry::key), draft.keySet().stream())
                .anyMatch(other -> other.isChildOf(key) && get(other).isPresent());
    }

    private Exchange.Result enqueue(Exchange.Write.Enqueue write, SessionId session) {
        // The revision makes the name unique for ever, and rises as a sequence number must.
        TicketName name =
                new TicketName(write.label(), String.format(Locale.ROOT, "%032x", revision + 1), (int) revision);
        List<List<TicketName>> lines = new ArrayList<>();
        for (Key queue : write.queues()) {
            Reason refusal = create(queue.child(name.toString()), write.value(), session);
            if (refusal != null) {
                return new Exchange.Result.Refused(refusal, lines.size());
            }
            Stream<TicketName> ahead = write.listsAhead() ? tickets(queue) : Stream.empty();
            lines.add(Stream.concat(ahead, Stream.of(name)).toList());
        }
        draft.keySet().stream()
                .filter(key -> !TicketName.isReserved(key.name()))
                .forEach(key -> temporary.put(key, revision + 1));
        return new Exchange.Result.Enqueued(publish(), lines);
    }

    private Stream<TicketName> tickets(Key queue) {
        return read(new KeyRange(queue, KeyRange.Depth.CHILDREN))
                .flatMap(entry -> TicketName.parse(entry.key().name()).stream())
                .sorted(TicketName.FIFO);
    }

    /** Removes the entries of a session at one revision, and returns whether it had any. */
    boolean removeEntriesOf(SessionId session) {
        entries.values().stream()
                .filter(entry -> session.equals(entry.owner()))
                .forEach(entry -> draft.put(entry.key(), Optional.empty()));
        return publishIfChanged();
    }

    void removeEmptyQueues() {
        temporary
                .entrySet()
                .removeIf(queue -> get(queue.getKey())
                        .filter(entry -> entry.createRevision() == queue.getValue())
                        .isEmpty());
        temporary.keySet().stream()
                .filter(queue -> !hasChildren(queue))
                .toList()
                .forEach(queue -> draft.put(queue, Optional.empty()));
        publishIfChanged();
    }

    private boolean publishIfChanged() {
        return !draft.isEmpty() && publish() > 0;
    }

    /** Applies the draft, and returns its revision. */
    private long publish() {
        revision++;
        draft.forEach((key, entry) -> {
            entries.compute(key, (same, old) -> entry.orElse(null));
            onChange.accept(key, revision);
        });
        draft.clear();
        return revision;
    }
}
