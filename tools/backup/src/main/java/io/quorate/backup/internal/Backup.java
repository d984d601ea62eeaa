package io.quorate.backup.internal;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Doubt;
import io.quorate.backup.Progress;
import io.quorate.backup.TransferRefusedException;
import io.quorate.spi.Export;
import io.quorate.spi.Generation;
import io.quorate.spi.Place;
import io.quorate.spi.TicketName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Copies the persistent entries of a namespace into a file, while clients keep working. It exports them into a
 * temporary {@link Spool}, sorts them by creation, and writes the final state of each. Runs on the caller's thread.
 *
 * <p>A namespace stores its {@link Generation} in one entry, which the {@link Marker} reads. It says whether a restore
 * or a move has closed the namespace, and has an <i>offset</i> that clients add to the backend's revisions. Fencing
 * tokens come from those sums, so the file stores them. The <i>outer</i> generation is that of the namespaces above.
 */
final class Backup {

    /** A lost connection ends an export, so the backup starts again, up to this many attempts. */
    private static final int MAX_ATTEMPTS = 3;

    private static final int REPORT_INTERVAL = 1000;

    private static final Pattern NEWER_GENERATION = Pattern.compile("quorate generation (?!1\n)\\d+\n");

    /** The content of the file, and the tickets of lock holders and waiters that existed while it was taken. */
    record Taken(BackupFile.Content content, Survey survey, Inventory data) {

        boolean looksUnused() {
            return data.entries() == 0 && data.marked.isEmpty() && survey.tickets.isEmpty();
        }
    }

    private final OpenNamespace source;
    private final BackupOptions options;
    private final Optional<Path> spoolDirectory;

    Backup(OpenNamespace source, BackupOptions options, Optional<Path> spoolDirectory) {
        this.source = source;
        this.options = options;
        this.spoolDirectory = spoolDirectory;
    }

    /** Fills an empty file, and reads it back. */
    Taken writeTo(BackupFile file) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try (Spool spool = new Spool(PrivateFiles.temporary(spoolDirectory))) {
                Survey survey = write(file, spool);
                Inventory data = new Inventory();
                BackupFile.Content content = file.read((item, isPortable) -> data.add(item.entry()));
                return new Taken(content, survey, data.complete());
            } catch (BackendUnavailableException e) {
                if (attempt == MAX_ATTEMPTS || e.reason() == BackendUnavailableException.Reason.RESTORING) {
                    throw e;
                }
            }
        }
    }

    /**
     * Ends the command if the source has turned out to be unused or outdated in part, unless the operator allows that.
     */
    void check(Taken taken, Questions questions) throws InterruptedException {
        taken.data().checkParts(source.name(), questions);
        if (taken.looksUnused()) {
            Place place = source.place();
            questions.raise(
                    Doubt.EMPTY_SOURCE,
                    "the source " + source.name() + " has no data and no held lock"
                            + (place.otherNamespaces().isEmpty()
                                    ? ""
                                    : "; this backend has " + place.describeOthers()));
        }
    }

    private Survey write(BackupFile file, Spool spool) throws IOException, InterruptedException {
        Instant takenAt = source.now(options);
        // The read also lets a lagging server catch up.
        Marker marker = source.marker();
        // Refuse a half-restored source: ensureActive() throws here. An untouched one is closed, but still has its
        // former entries, so its former generation applies.
        if (source.outer().state() == Generation.State.RESTORING) {
            source.outer().ensureActive();
        }
        if (marker.is(Generation.State.RESTORING) && !marker.isUntouched()) {
            marker.generation().ensureActive();
        }
        Survey survey = Survey.of(source, options, spool::add);
        if (marker.isUntouched()) {
            survey.generations.put(Key.ROOT, marker.former());
        }
        long revision = Math.max(source.marker().revision(), survey.highestRevision);
        Duration sessionTimeout = source.longestSessionTimeout();

        BackupFile.Writer writer = file.new Writer();
        long omitted = copy(spool, survey, writer);
        writer.finish(new BackupFile.Origin(
                source.location(),
                takenAt,
                revision + survey.largestOffset(source.outer()),
                source.support.leapAfter(revision, takenAt),
                sessionTimeout,
                omitted + survey.omitted));
        return survey;
    }

    /**
     * Writes the final state of each entry once. Returns the number of entries that no restore could create.
     *
     * <p>An entry that changed during the export has a <i>correction</i>, its final state or empty if it was deleted,
     * and may be in the spool twice. The correction takes the place of the first item with the same creation revision.
     */
    private long copy(Spool spool, Survey survey, BackupFile.Writer writer) throws IOException {
        spool.sort();
        Set<Key> corrected = new HashSet<>();
        long omitted = 0;
        for (int i = 0; i < spool.count(); i++) {
            Export.Item read = spool.get(i);
            Entry entry = read.entry();
            Optional<Export.Item> correction = survey.corrections.get(entry.key());
            Optional<Export.Item> current = correction == null
                    ? Optional.of(read)
                    : correction.filter(item ->
                            item.entry().createRevision() == entry.createRevision() && corrected.add(entry.key()));
            if (entry.key().segments().stream().anyMatch(TicketName::isReserved)) {
                omitted++;
            } else if (current.isPresent() && isData(current.get(), survey)) {
                write(current.get(), survey, writer);
            }
            if (i % REPORT_INTERVAL == 0) {
                options.progress().accept(new Progress(Progress.Phase.SAVING, i, spool.count()));
            }
        }
        return omitted;
    }

    private boolean isData(Export.Item item, Survey survey) {
        Key key = item.entry().key();
        if (key.name().equals(Generation.KEY.name())) {
            // A restore gives all namespaces a new generation, but one that has moved away must stay closed.
            Generation nested = survey.generations.get(key.parent().orElseThrow());
            if (nested == null) {
                refuseNewerGeneration(item.entry());
            }
            return nested == null || nested.state() != Generation.State.ACTIVE;
        }
        return !item.accessList().isEmpty() || !RecipeEntries.isUnusedQueue(item.entry());
    }

    /** Without the offset of a namespace, its tokens could fall after a restore or a move. */
    private static void refuseNewerGeneration(Entry entry) {
        if (NEWER_GENERATION
                .matcher(entry.optionalValue().orElse(Bytes.EMPTY).utf8())
                .lookingAt()) {
            throw new TransferRefusedException("a newer release has written " + entry.key()
                    + "; use that release. If there is none, delete the entry");
        }
    }

    private void write(Export.Item item, Survey survey, BackupFile.Writer writer) throws IOException {
        Entry entry = survey.generationOf(item.entry().key(), source.outer()).toClient(item.entry());
        // A restored entry gets new revisions and times. If a recipe depends on the old ones, the portable value
        // contains them.
        Optional<Bytes> portable = RecipeEntries.portableValue(entry);
        Entry saved = new Entry(
                entry.key(),
                portable.orElse(entry.value()),
                entry.createRevision(),
                entry.modRevision(),
                null,
                entry.createdAt());
        writer.visit(new Export.Item(saved, item.accessList()), portable.isPresent());
    }
}
