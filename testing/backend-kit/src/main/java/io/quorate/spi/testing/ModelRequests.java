package io.quorate.spi.testing;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.SessionId;
import io.quorate.spi.Listing;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Read;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticket;
import io.quorate.spi.TicketName;
import io.quorate.spi.testing.ModelService.SessionRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Executes a session's operations in the in-memory {@link ModelService}. A write changes a draft of the state, and
 * publishes it only if no step throws, which makes it atomic. Keys are relative to the session's namespace.
 */
final class ModelRequests {

    private final ModelService service;
    private final SessionRecord session;
    private final ModelNamespace namespace;

    ModelRequests(ModelService service, SessionRecord session, ModelNamespace namespace) {
        this.service = service;
        this.session = session;
        this.namespace = namespace;
    }

    Optional<Entry> get(Key key, Read mode) {
        return Optional.ofNullable(readable(mode).entry(namespace.absolute(key)))
                .map(namespace::relative);
    }

    Listing list(Key parent, Listing.Content content, Read mode) {
        ModelState state = readable(mode);
        Key absolute = namespace.absolute(parent);
        List<Entry> children = state.children(absolute).stream()
                .map(namespace::relative)
                .sorted(Comparator.comparingLong(Entry::createRevision).thenComparing(Entry::key))
                .toList();
        return new Listing(
                parent,
                parent.isRoot() || state.exists(absolute),
                children.stream().map(Entry::key).toList(),
                content == Listing.Content.ENTRIES ? children : List.of());
    }

    Snapshot snapshot(Key prefix) {
        ModelState state = readable(Read.LATEST);
        Key absolute = namespace.absolute(prefix);
        List<Entry> entries = state.entries().values().stream()
                .filter(entry -> entry.key().startsWith(absolute))
                .map(namespace::relative)
                .filter(entry -> !entry.key().isRoot())
                .toList();
        return new Snapshot(prefix, state.revision(), entries);
    }

    private ModelState readable(Read mode) {
        ModelState state = mode == Read.ANY ? service.staleState(session) : service.state();
        session.seenRevision = Math.max(session.seenRevision, state.revision());
        return state;
    }

    CommitResult commit(Commit commit) {
        ModelState state = service.state();
        checkGuards(state, commit.guards());
        long revision = service.nextRevision();
        ModelState.Draft draft = state.draft();
        for (int i = 0; i < commit.ops().size(); i++) {
            apply(draft, commit.ops().get(i), i, revision);
        }
        publish(draft.finish(revision));
        return new CommitResult(revision);
    }

    private void checkGuards(ModelState state, List<Guard> guards) {
        for (int i = 0; i < guards.size(); i++) {
            Guard guard = guards.get(i);
            if (!holds(state.entry(namespace.absolute(guard.key())), guard)) {
                throw CommitFailedException.guardFailed(i, guard);
            }
        }
    }

    private static boolean holds(@Nullable Entry entry, Guard guard) {
        if (guard instanceof Guard.Unchanged unchanged) {
            return entry != null && entry.modRevision() == unchanged.modRevision();
        }
        return entry != null;
    }

    private void apply(ModelState.Draft draft, Op op, int index, long revision) {
        if (op instanceof Op.Create create) {
            create(draft, create, index, revision);
        } else if (op instanceof Op.Update update) {
            update(draft, update, index, revision);
        } else if (op instanceof Op.Delete delete) {
            delete(draft, delete, index);
        }
    }

    private void create(ModelState.Draft draft, Op.Create create, int index, long revision) {
        Key key = namespace.absolute(create.key());
        if (draft.entries.containsKey(key)) {
            throw CommitFailedException.keyExists(index, create.key());
        }
        createParents(draft, key, create.key(), index, revision, false);
        SessionId owner = create.lifetime() == Op.Lifetime.SESSION ? session.id : null;
        draft.entries.put(key, entry(key, create.value(), revision, owner));
    }

    private void createParents(
            ModelState.Draft draft, Key key, Key asked, int index, long revision, boolean asContainers) {
        Key parent = key.parent().orElseThrow();
        if (parent.isRoot()) {
            return;
        }
        Entry existing = draft.entries.get(parent);
        if (existing == null) {
            createParents(draft, parent, asked, index, revision, asContainers);
            draft.entries.put(parent, entry(parent, null, revision, null));
            if (asContainers) {
                draft.containers.add(parent);
            }
        } else if (existing.isSessionOwned()) {
            throw CommitFailedException.parentIsOwned(index, asked);
        }
    }

    private Entry entry(Key key, @Nullable Bytes value, long revision, @Nullable SessionId owner) {
        return new Entry(key, value, revision, revision, owner, service.now());
    }

    private void update(ModelState.Draft draft, Op.Update update, int index, long revision) {
        Entry entry = expected(draft, update.key(), update.expectedRevision(), index);
        draft.entries.put(
                entry.key(),
                new Entry(
                        entry.key(),
                        update.value(),
                        entry.createRevision(),
                        revision,
                        entry.owner(),
                        entry.createdAt()));
    }

    private void delete(ModelState.Draft draft, Op.Delete delete, int index) {
        Entry entry = expected(draft, delete.key(), delete.expectedRevision(), index);
        if (draft.hasChildren(entry.key())) {
            throw CommitFailedException.hasChildren(index, delete.key());
        }
        draft.remove(entry.key());
    }

    private Entry expected(ModelState.Draft draft, Key key, long expectedRevision, int index) {
        Entry entry = draft.entries.get(namespace.absolute(key));
        if (entry == null) {
            throw CommitFailedException.noSuchKey(index, key);
        }
        if (expectedRevision != Op.ANY_REVISION && expectedRevision != entry.modRevision()) {
            throw CommitFailedException.unexpectedRevision(index, key, expectedRevision);
        }
        return entry;
    }

    /** Takes a ticket in each queue, with one revision for all. */
    List<Ticket> enqueue(List<Key> queues, String label, List<String> ids, @Nullable Bytes value) {
        ModelState.Draft draft = service.state().draft();
        long revision = service.nextRevision();
        List<Ticket> tickets = new ArrayList<>();
        for (int i = 0; i < queues.size(); i++) {
            tickets.add(enqueue(draft, revision, queues.get(i), label, ids.get(i), value));
        }
        publish(draft.finish(revision));
        return tickets;
    }

    private Ticket enqueue(
            ModelState.Draft draft, long revision, Key queue, String label, String id, @Nullable Bytes value) {
        Key absolute = namespace.absolute(queue);
        int sequence = draft.sequences.getOrDefault(absolute, firstSequence());
        TicketName name = new TicketName(label, id, sequence);
        Key key = absolute.child(name.toString());
        createParents(draft, key, queue, 0, revision, true);
        draft.sequences.put(absolute, sequence + 1);
        draft.entries.put(key, entry(key, value, revision, session.id));
        List<QueueEntry> ahead = service.state().tickets(absolute).stream()
                .map(place -> new QueueEntry(namespace.relative(place.key()), place.name()))
                .toList();
        return new Ticket(queue, new QueueEntry(namespace.relative(key), name), revision, session.id, ahead);
    }

    /** In a world that explores, a queue may begin just below the point where its numbers become negative. */
    private int firstSequence() {
        return service.time().hasJitter() && service.time().random().nextBoolean() ? Integer.MAX_VALUE - 1 : 0;
    }

    @Nullable
    Void dequeue(Ticket ticket) {
        Key key = namespace.absolute(ticket.key());
        ModelState.Draft draft = service.state().draft();
        if (draft.entries.containsKey(key)) {
            draft.remove(key);
            publish(draft.finish(service.nextRevision()));
        }
        return null;
    }

    @Nullable
    Void close() {
        service.removeSession(session);
        return null;
    }

    private void publish(ModelState next) {
        session.seenRevision = Math.max(session.seenRevision, next.revision());
        service.publish(next);
    }
}
