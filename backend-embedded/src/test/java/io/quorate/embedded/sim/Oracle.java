package io.quorate.embedded.sim;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replays the committed sequence in a separate state machine. The simulation compares every answer, event and digest
 * with it.
 */
public final class Oracle {

    /** The value of an entry from an index on, or null. */
    private record Version(long index, @Nullable Entry entry) {}

    private final StateMachine state = new StateMachine();
    private final List<Long> digests = new ArrayList<>();
    private final List<Txn> history = new ArrayList<>();
    private final TreeMap<String, List<Version>> versions = new TreeMap<>();
    private final Map<Long, Long> lastOperations = new HashMap<>();
    private final Map<Long, Long> ends = new HashMap<>();
    private final Map<Bytes, Long> tags = new HashMap<>();
    private Predicate<Key> tellsWrites = key -> true;

    /** The paths that each open session owns, and the reverse map. */
    private final Map<Long, Set<String>> owned = new HashMap<>();

    private final Map<String, Long> owners = new HashMap<>();

    /** Creates an oracle without committed records. */
    public Oracle() {
        digests.add(state.digest());
    }

    /** Allows clients to write equal values, which then do not identify the write. */
    void letValuesRepeat() {
        tellsWrites = key -> false;
    }

    /** Allows equal values except below some keys. */
    public void letValuesRepeatUnless(Predicate<Key> key) {
        tellsWrites = key;
    }

    /** Returns the index of the last committed record; 0 if there is none. */
    public long lastIndex() {
        return history.size();
    }

    /** Returns the state after the last committed record. */
    public StateMachine state() {
        return state;
    }

    /** Applies the next committed record, and returns its transaction. */
    public Txn apply(LogRecord record) {
        Txn txn = record.type() == RecordType.TXN ? TxnCodec.decode(ByteBuffer.wrap(record.payload())) : new Txn.NoOp();
        requireInOrder(record, txn);
        noteOwners(record.index(), txn);
        apply(record, txn);
        history.add(txn);
        digests.add(state.digest());
        for (NodeChange change : txn.changes()) {
            note(record.index(), change);
        }
        return txn;
    }

    private void apply(LogRecord record, Txn txn) {
        state.apply(record.index(), txn);
        state.setMembership(state.membership().after(record));
    }

    private void requireInOrder(LogRecord record, Txn txn) {
        if (txn instanceof Txn.Write write) {
            long last = lastOperations.getOrDefault(write.session(), 0L);
            if (write.operation() != last + 1) {
                throw new PropertyViolated(
                        "OperationsOnce",
                        "operation " + write.operation() + " of session " + write.session() + " is committed at "
                                + record.index() + ", behind operation " + last);
            }
            if (ends.containsKey(write.session())) {
                throw new PropertyViolated(
                        "SessionsEnd",
                        "session " + write.session() + " writes at " + record.index() + ", behind its end");
            }
            lastOperations.put(write.session(), write.operation());
        } else if (txn instanceof Txn.CloseSession close) {
            if (ends.put(close.session(), record.index()) != null) {
                throw new PropertyViolated("SessionsEnd", "session " + close.session() + " ends twice");
            }
        }
    }

    /** An ephemeral node exists as long as its session, and the end of a session deletes all its nodes. */
    private void noteOwners(long index, Txn txn) {
        long session = txn instanceof Txn.Write write
                ? write.session()
                : txn instanceof Txn.CloseSession close ? close.session() : 0;
        if (txn instanceof Txn.OpenSession) {
            owned.put(index, new HashSet<>());
        }
        Set<String> ending = txn instanceof Txn.CloseSession ? owned.remove(session) : null;
        int released = 0;
        for (NodeChange change : txn.changes()) {
            if (change instanceof NodeChange.Created created && created.kind() == NodeKind.EPHEMERAL) {
                Set<String> mine = owned.get(session);
                if (mine == null || !mine.add(change.path())) {
                    throw owners(change.path() + " is created at " + index + " for session " + session
                            + ", which is not open or owns it already");
                }
                owners.put(change.path(), session);
            } else if (change instanceof NodeChange.Deleted) {
                Long owner = owners.remove(change.path());
                if (ending != null && ending.contains(change.path())) {
                    released++;
                } else if (ending != null) {
                    throw owners(change.path() + " is deleted at " + index + " with session " + session
                            + ", which does not own it");
                } else if (owner != null) {
                    owned.getOrDefault(owner, new HashSet<>()).remove(change.path());
                }
            }
        }
        if (ending != null && released != ending.size()) {
            throw owners("session " + session + " ends at " + index + ", and not all of " + ending + " is deleted");
        }
    }

    private static PropertyViolated owners(String detail) {
        return new PropertyViolated("EphemeralOwners", detail);
    }

    /** Checks in the state that every node with an owner belongs to an open session that owns it. */
    public void checkOwners() {
        int[] found = new int[1];
        state.visit(Key.ROOT, entry -> {
            SessionId owner = entry.owner();
            if (owner != null) {
                found[0]++;
                if (!owned.getOrDefault(owner.value(), Set.of())
                                .contains(entry.key().toString())
                        || state.session(owner.value()).isEmpty()) {
                    throw owners(entry.key() + " belongs to session " + owner + ", which does not own it");
                }
            }
        });
        if (found[0] != owners.size()) {
            throw owners(owners.size() + " nodes have owners, " + found[0] + " were found");
        }
    }

    private void note(long index, NodeChange change) {
        Key key = Key.of(change.path());
        List<Version> all = versions.computeIfAbsent(change.path(), path -> new ArrayList<>());
        if (!all.isEmpty() && all.get(all.size() - 1).index() == index) {
            all.remove(all.size() - 1);
        }
        Entry now = state.get(key).orElse(null);
        all.add(new Version(index, now));
        Bytes value = now == null || !tellsWrites.test(key) || now.modRevision() != index ? null : now.value();
        if (value != null) {
            Long before = tags.put(value, index);
            if (before != null && before != index) {
                throw new PropertyViolated(
                        "WritesOnce", "the value of index " + before + " is written again at " + index);
            }
        }
    }

    /** Returns the transaction at an index. */
    public Txn at(long index) {
        return history.get((int) index - 1);
    }

    /** Returns the digest of the state at an index. */
    public long digestAt(long index) {
        return digests.get((int) index);
    }

    /** Returns the index that wrote a value, or 0. */
    public long writtenAt(Bytes tag) {
        return tags.getOrDefault(tag, 0L);
    }

    /** Returns the index that ended a session, or 0. */
    public long endOf(long session) {
        return ends.getOrDefault(session, 0L);
    }

    /** Returns an entry at an index, or null. */
    public @Nullable Entry entryAt(Key key, long index) {
        return entryAt(versions.getOrDefault(key.toString(), List.of()), index);
    }

    private static @Nullable Entry entryAt(List<Version> all, long index) {
        for (int i = all.size() - 1; i >= 0; i--) {
            if (all.get(i).index() <= index) {
                return all.get(i).entry();
            }
        }
        return null;
    }

    /** Returns the first index in a range at which an entry (or null) matches a condition, or 0. */
    public long firstShowing(Key key, long from, long to, Predicate<@Nullable Entry> asItShouldBe) {
        List<Version> all = versions.getOrDefault(key.toString(), List.of());
        if (from <= to && asItShouldBe.test(entryAt(all, from))) {
            return from;
        }
        for (Version version : all) {
            if (version.index() > from && version.index() <= to && asItShouldBe.test(version.entry())) {
                return version.index();
            }
        }
        return 0;
    }

    /** Returns the indexes that changed entries at or below a key. */
    public NavigableSet<Long> changesBelow(Key prefix) {
        TreeSet<Long> indexes = new TreeSet<>();
        under(prefix).forEach((path, all) -> {
            if (Key.of(path).startsWith(prefix)) {
                all.forEach(version -> indexes.add(version.index()));
            }
        });
        return indexes;
    }

    /** Returns an entry at an index and all its later versions, without deletions. */
    List<Entry> versionsSince(Key key, long index) {
        List<Entry> found = new ArrayList<>();
        Entry then = entryAt(key, index);
        if (then != null) {
            found.add(then);
        }
        for (Version version : versions.getOrDefault(key.toString(), List.of())) {
            if (version.index() > index && version.entry() != null) {
                found.add(version.entry());
            }
        }
        return found;
    }

    /** Returns the index that deleted an existing entry, or the index after the last one. */
    long deletionOf(Key key, long index) {
        for (Version version : versions.getOrDefault(key.toString(), List.of())) {
            if (version.index() > index && version.entry() == null) {
                return version.index();
            }
        }
        return lastIndex() + 1;
    }

    /** Returns whether entries at or below a key have changed after an index. */
    boolean hasChangedSince(Key prefix, long index) {
        return under(prefix).entrySet().stream()
                .anyMatch(path -> Key.of(path.getKey()).startsWith(prefix)
                        && path.getValue().get(path.getValue().size() - 1).index() > index);
    }

    /** Returns all entries at or below a key at an index. */
    public NavigableMap<Key, Entry> below(Key prefix, long index) {
        TreeMap<Key, Entry> entries = new TreeMap<>();
        for (List<Version> each : under(prefix).values()) {
            Entry entry = entryAt(each, index);
            if (entry != null && entry.key().startsWith(prefix)) {
                entries.put(entry.key(), entry);
            }
        }
        return entries;
    }

    /** Returns the paths at or below a key, and some others with the same prefix. */
    private SortedMap<String, List<Version>> under(Key prefix) {
        // This character follows the slash.
        return prefix.isRoot() ? versions : versions.subMap(prefix.toString(), prefix + "0");
    }
}
