package io.quorate.backup.internal;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.TooLargeException;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.BackupSummary;
import io.quorate.backup.Progress;
import io.quorate.backup.TransferRefusedException;
import io.quorate.spi.Export;
import io.quorate.spi.Generation;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Writes a backup file into a namespace, as a new {@link Generation}. The caller runs the steps in order:
 * {@link #check}, {@link #claim}, {@link #load} and {@link #activate}. Clients are refused from the claim to the
 * activation.
 *
 * <p>A restore does not continue where an interrupted one ended. It deletes that one's entries and begins again.
 */
final class Restore {

    private static final int REPORT_INTERVAL = 1000;
    private static final int MAX_ACCESS_LISTS_IN_FLIGHT = 256;

    private final OpenNamespace target;
    private final Backups.Recipes recipes;
    private final BackupOptions options;
    private final Set<String> confirmed = new HashSet<>();

    private String replacement = "other entries";
    private long done;

    /**
     * A namespace that belongs to this restore.
     *
     * @param revision the backend's revision of the claim
     */
    record Claim(Generation generation, long revision, CommitChain chain) {

        /** Returns a claim whose tokens also exceed a floor. The activation stores that. */
        Claim above(long floor) {
            long more = Math.max(0, floor - generation.start());
            Generation raised = new Generation(
                    generation.state(), generation.offset() + more, generation.start() + more, generation.source(), "");
            return new Claim(raised, revision, chain);
        }
    }

    Restore(OpenNamespace target, Backups.Recipes recipes, BackupOptions options) {
        this.target = target;
        this.recipes = recipes;
        this.options = options;
    }

    // Before the first write.

    /** Reads the whole file, and asks for the parts of it that the target cannot keep. */
    BackupFile.Content check(BackupFile file) throws IOException, InterruptedException {
        AtomicLong unfit = new AtomicLong();
        AtomicReference<Key> example = new AtomicReference<>(Key.ROOT);
        BackupFile.Content content = file.read((item, isPortable) -> {
            if (!fits(item.entry())) {
                unfit.incrementAndGet();
                example.set(item.entry().key());
            }
        });
        BackupSummary summary = content.summary();
        replacement = summary.entries() + " entries of " + summary.namespace();
        confirm(
                "size",
                unfit.get(),
                " entries are left out because their keys or values are too large for the target," + " such as "
                        + example.get());
        confirm("names", summary.omitted(), " nodes of other programs are left out because their names are no keys");
        confirm(
                "access",
                target.support.hasAccessLists() ? 0 : summary.accessLists(),
                " entries lose their access lists, so that each client of the target can read and change them");
        return content;
    }

    private void confirm(String kind, long count, String loss) {
        if (count > 0 && confirmed.add(kind)) {
            Backups.confirm(options, count + loss);
        }
    }

    private boolean fits(Entry entry) {
        try {
            Key location = target.session.location();
            if (!location.isRoot()) {
                location.resolve(entry.key().toString());
            }
            target.session.capabilities().check(entry.key(), entry.value());
            return true;
        } catch (InvalidKeyException | TooLargeException e) {
            return false;
        }
    }

    /** Refuses a target with data unless the caller wants to lose that, and returns what the target contains. */
    Survey checkTarget() throws IOException, InterruptedException {
        Generation.State state = target.marker().generation().state();
        target.outer().ensureActive();
        if (state == Generation.State.MOVING) {
            throw new TransferRefusedException(
                    "the target is the source of a move that is not complete; run that move again, or cancel it");
        }
        Set<Key> withoutValue = new HashSet<>();
        Set<Key> parents = new HashSet<>();
        AtomicLong withValue = new AtomicLong();
        Survey survey = Survey.of(target, options, item -> {
            Entry entry = item.entry();
            parents.add(entry.key().parent().orElseThrow());
            if (entry.optionalValue().map(Bytes::size).orElse(0) > 0) {
                withValue.incrementAndGet();
            } else if (!recipes.isUnusedQueue(entry) && !entry.key().name().equals("quorate")) {
                withoutValue.add(entry.key());
            }
        });
        withoutValue.removeAll(parents);
        long entries = withValue.get() + withoutValue.size();
        // The entries of an interrupted restore are no loss.
        boolean isInterrupted = state == Generation.State.RESTORING && survey.generations.containsKey(Key.ROOT);
        for (Generation generation : survey.generations.values()) {
            String place = generation.location();
            if (generation.state() == Generation.State.MOVED && confirmed.add("moved to " + place)) {
                Backups.confirm(
                        options,
                        "a namespace of the target that has moved to " + place
                                + " serves clients again. If that place still serves, a lock can have two holders");
            }
        }
        if (entries > 0 && !isInterrupted) {
            if (!options.replaces()) {
                throw new TransferRefusedException("the target is not empty: it has " + entries
                        + " entries. Choose an empty namespace, or ask to replace them (--replace)");
            }
            confirm(
                    "target",
                    entries,
                    " entries of the target and their parents are deleted, and replaced by " + replacement);
        }
        return survey;
    }

    // The writes.

    /**
     * Closes the namespace to clients, and stops an earlier restore.
     *
     * @param found the target as {@link #checkTarget} has read it
     * @param floor the largest token that the data's former place may have handed out
     * @param source identifies the backup or the move
     */
    Claim claim(Survey found, long floor, String source) throws InterruptedException {
        OpenNamespace.Marker marker = target.marker();
        Generation before = marker.generation();
        if (!before.equals(found.generations.getOrDefault(Key.ROOT, Generation.FIRST))
                && Generation.parse(marker.entry().map(Entry::value).orElse(null))
                        .isPresent()) {
            throw OpenNamespace.takenOver();
        }
        // Tokens that the target itself has handed out must not come again either.
        long offset = Math.max(floor - marker.revision(), found.largestOffset(target.outer()));
        long start = marker.revision() + offset;
        if (start > Generation.MAX_START) {
            throw new TransferRefusedException("tokens would continue at " + start + ", which leaves no room for ids;"
                    + " check the clock of this machine, and the file " + RestoreNote.NAME + " beside the backup");
        }
        Generation generation = new Generation(Generation.State.RESTORING, offset, start, source, "");
        CommitChain chain = new CommitChain(target, target.session.id() + "-" + marker.revision());
        Commit.Builder commit = Commit.builder().op(marker.changeTo(generation));
        ownEntries().stream().filter(CommitChain::isRun).forEach(commit::delete);
        return new Claim(generation, target.change(chain.begin(commit).build()), chain);
    }

    private List<Key> ownEntries() throws InterruptedException {
        return target.await(
                        "reading the generation",
                        () -> target.session.list(Generation.KEY, Listing.Content.KEYS, Read.LATEST))
                .keys();
    }

    /** Replaces all entries by those of the file, and returns their number. */
    long load(Claim claim, BackupFile file, BackupSummary expected) throws IOException, InterruptedException {
        CommitChain chain = claim.chain();
        clear(chain);
        done = 0;
        read(file, expected, (item, isPortable) -> {
            chain.create(item.entry());
            count(Progress.Step.RESTORING, expected.entries());
        });
        chain.flush();
        Map<Key, List<Export.Grant>> accessLists = new TreeMap<>(Comparator.reverseOrder());
        Map<List<Export.Grant>, List<Export.Grant>> shared = new HashMap<>();
        read(file, expected, (item, isPortable) -> {
            if (isPortable) {
                chain.update(item.entry());
            }
            if (!item.accessList().isEmpty() && target.support.hasAccessLists()) {
                accessLists.put(item.entry().key(), shared.computeIfAbsent(item.accessList(), list -> list));
            }
        });
        chain.flush();
        // They come last, because they may forbid this session to write.
        if (!accessLists.isEmpty()) {
            try (OpenNamespace separate = target.openAnother()) {
                restrict(separate, accessLists);
            }
        }
        options.progress().accept(new Progress(Progress.Step.RESTORING, done, expected.entries()));
        return done;
    }

    private void clear(CommitChain chain) throws IOException, InterruptedException {
        NavigableSet<Key> keys = new TreeSet<>();
        Survey survey = Survey.of(target, options, item -> keys.add(item.entry().key()));
        if (!survey.tickets.isEmpty() && !options.clientsStopped()) {
            // Clients may write until they learn of the claim.
            target.awaitRelease(survey.tickets, options);
            keys.clear();
            Survey.of(target, options, item -> keys.add(item.entry().key()));
        }
        // Otherwise the tickets of stopped clients would keep their queues until the sessions expire.
        keys.addAll(options.clientsStopped() ? survey.tickets : List.of());
        done = 0;
        for (Key key : keys.descendingSet()) {
            chain.delete(key);
            count(Progress.Step.DELETING, keys.size());
        }
        chain.flush();
    }

    private void read(BackupFile file, BackupSummary expected, BackupFile.Visitor visitor)
            throws IOException, InterruptedException {
        BackupFile.Content content = file.read((item, isPortable) -> {
            if (fits(item.entry())) {
                visitor.visit(item, isPortable);
            }
        });
        if (!content.summary().equals(expected)) {
            throw file.damaged("it has changed during the restore", null);
        }
    }

    private void count(Progress.Step step, long total) {
        if (++done % REPORT_INTERVAL == 0) {
            options.progress().accept(new Progress(step, done, total));
        }
    }

    private static void restrict(OpenNamespace target, Map<Key, List<Export.Grant>> accessLists)
            throws InterruptedException {
        Deque<CompletableFuture<Void>> inFlight = new ArrayDeque<>();
        for (Map.Entry<Key, List<Export.Grant>> entry : accessLists.entrySet()) {
            if (inFlight.size() == MAX_ACCESS_LISTS_IN_FLIGHT) {
                target.await("setting an access list", inFlight::remove);
            }
            inFlight.add(target.support.restrict(entry.getKey(), entry.getValue()));
        }
        while (!inFlight.isEmpty()) {
            target.await("setting an access list", inFlight::remove);
        }
    }

    /** Opens the namespace to clients. */
    void activate(Claim claim) throws InterruptedException {
        Generation generation = claim.generation();
        Bytes active =
                generation.in(Generation.State.ACTIVE, generation.source(), "").format();
        Commit.Builder commit = Commit.builder().op(new Op.Update(Generation.KEY, active, claim.revision()));
        // Each interrupted restore has left one step. A later one removes those that do not fit.
        ownEntries().stream()
                .limit(target.session.capabilities().maxCommitSize() - 1L)
                .forEach(commit::delete);
        target.change(commit.build());
    }
}
