package io.quorate.backup.internal;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Progress;
import io.quorate.lease.TicketNote;
import io.quorate.spi.Export;
import io.quorate.spi.Generation;
import io.quorate.spi.TicketName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads a whole namespace once, and passes its persistent entries to a reader. The result holds what a backup or a
 * restore needs besides: the tickets of lock holders and waiters, their owners, and each nested {@link Generation}.
 */
final class Survey {

    /** The nodes that the ZooKeeper adapter keeps in a namespace below this one. */
    private static final Pattern OF_ADAPTER = Pattern.compile("/quorate/(sessions|incarnations)(/[^/]+)?$");

    /** Receives the persistent entries. */
    @FunctionalInterface
    interface DataReader {
        void read(Export.Item item) throws IOException;
    }

    final List<Key> tickets = new ArrayList<>();

    /** The sessions that own entries. */
    final Set<SessionId> owners = new HashSet<>();

    /** The owner names of the sessions that have tickets. */
    final Map<SessionId, String> ticketOwners = new HashMap<>();

    /** The generations of this namespace and of those below it, by the keys of the namespaces. */
    final Map<Key, Generation> generations = new HashMap<>();

    /** The final state of the entries that changed while they were read; empty for a deleted one. */
    final Map<Key, Optional<Export.Item>> corrections = new HashMap<>();

    /** The number of nodes of other programs that the export has left out because their names are not valid keys. */
    long omitted;

    long highestRevision;

    private long count;

    private Survey() {}

    /** Reads a namespace. The reader sees an entry again if it has changed meanwhile. */
    static Survey of(OpenNamespace namespace, BackupOptions options, DataReader reader)
            throws IOException, InterruptedException {
        Survey survey = new Survey();
        namespace.export(page -> {
            for (Export.Item item : page.items()) {
                survey.add(item, reader);
            }
            survey.corrections.putAll(page.corrections());
            for (Optional<Export.Item> correction : page.corrections().values()) {
                if (correction.isPresent()) {
                    survey.add(correction.get(), reader);
                }
            }
            survey.omitted += page.omitted();
            survey.count += page.items().size();
            options.progress().accept(new Progress(Progress.Phase.READING, survey.count, 0));
        });
        return survey;
    }

    private void add(Export.Item item, DataReader reader) throws IOException {
        Entry entry = item.entry();
        Key key = entry.key();
        highestRevision = Math.max(highestRevision, entry.modRevision());
        SessionId owner = entry.owner();
        if (owner != null) {
            owners.add(owner);
            if (TicketName.isReserved(key.name())) {
                tickets.add(key);
                entry.optionalValue()
                        .ifPresent(note ->
                                ticketOwners.put(owner, TicketNote.of(note).owner()));
            }
            return;
        }
        if (key.name().equals(Generation.KEY.name())) {
            Generation.parse(entry.value())
                    .ifPresent(found -> generations.put(key.parent().orElseThrow(), found));
        }
        if (!key.startsWith(Generation.KEY)
                && !OF_ADAPTER.matcher(key.toString()).find()) {
            reader.read(item);
        }
    }

    /**
     * Returns the generation that counts for the clients of an entry. A generation says whether a namespace is open,
     * and applies to all namespaces below. {@code outer} is that of the namespaces above the surveyed one.
     */
    Generation generationOf(Key key, Generation outer) {
        Generation result = outer;
        for (Map.Entry<Key, Generation> namespace : generations.entrySet()) {
            result = key.startsWith(namespace.getKey()) ? namespace.getValue().below(result) : result;
        }
        return result;
    }

    /**
     * Returns the largest offset that a client of this namespace or of one below it adds to the backend's revisions.
     */
    long largestOffset(Generation outer) {
        return generations.values().stream().mapToLong(Generation::offset).reduce(outer.offset(), Math::max);
    }
}
