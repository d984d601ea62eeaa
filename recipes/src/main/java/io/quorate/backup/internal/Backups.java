package io.quorate.backup.internal;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.BackupSummary;
import io.quorate.backup.DamagedBackupException;
import io.quorate.backup.Progress;
import io.quorate.backup.RestoreResult;
import io.quorate.backup.TransferRefusedException;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.spi.Generation;
import io.quorate.spi.SessionOptions;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Takes backups of one client's namespace, restores them, and moves the namespace. Applications call the methods of
 * {@link io.quorate.Admin}, which describes them. Safe for use by many threads.
 */
public final class Backups {

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

    /** The clocks of two machines may differ by so much. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(10);

    /** The clock catches up with such a lead before an operator could restore again. */
    private static final Duration HARMLESS_LEAD = Duration.ofMinutes(1);

    /**
     * The knowledge about recipes that a backup needs.
     *
     * @param queueRoots the keys below which an entry without a value is only the queue of some tickets
     * @param portableValue returns a value that contains the revisions and times of its entry, if a recipe depends on
     *     them. A restored entry has new ones. A restore writes such a value again after all other entries
     */
    public record Recipes(List<Key> queueRoots, Function<Entry, Optional<Bytes>> portableValue) {

        /** Copies the list. */
        public Recipes {
            queueRoots = List.copyOf(queueRoots);
        }

        /** Returns whether the backend would remove the entry by itself. After a restore it would stay for ever. */
        boolean isUnusedQueue(Entry entry) {
            return entry.optionalValue().map(Bytes::size).orElse(0) == 0
                    && queueRoots.stream().anyMatch(entry.key()::startsWith);
        }

        @Override
        public String toString() {
            return "Recipes[" + queueRoots.size() + " roots]";
        }
    }

    private final RecipeContext context;
    private final Backend backend;
    private final SessionOptions sessionOptions;
    private final Recipes recipes;

    /** Creates the operations for the backend and the namespace of a client. */
    public Backups(RecipeContext context, Backend backend, SessionOptions sessionOptions, Recipes recipes) {
        this.context = context;
        this.backend = backend;
        this.sessionOptions = sessionOptions;
        this.recipes = recipes;
    }

    /** See {@link io.quorate.Admin#checkBackup}. */
    public static BackupSummary check(Path file) throws IOException, InterruptedException {
        try (FileChannel channel = openFile(file)) {
            return new BackupFile(channel, file.toString())
                    .read((item, isPortable) -> {})
                    .summary();
        }
    }

    private static FileChannel openFile(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new DamagedBackupException(file + " does not exist or is no file; name a backup", null);
        }
        return FileChannel.open(file);
    }

    /** See {@link io.quorate.Admin#backup(Path, BackupOptions)}. */
    public BackupSummary backup(Path file, BackupOptions options) throws IOException, InterruptedException {
        Path directory = PrivateFiles.directoryOf(file);
        if (!Files.isDirectory(directory) || (Files.exists(file) && !Files.isRegularFile(file))) {
            throw new TransferRefusedException(file + " cannot be a backup; name a file in a directory that exists");
        }
        if (Files.exists(file)) {
            confirm(options, "the present content of " + file + " is lost");
        }
        try (OpenNamespace source = open(backend)) {
            return PrivateFiles.replace(file, channel -> {
                Backup.Taken taken = new Backup(source, recipes, options, Optional.of(directory))
                        .writeTo(new BackupFile(channel, file.toString()));
                if (source.hasGenerationChanged()) {
                    throw new TransferRefusedException("a restore or a move began during the backup; run it again");
                }
                return taken.content().summary();
            });
        }
    }

    /** See {@link io.quorate.Admin#restore(Path, BackupOptions)}. */
    public RestoreResult restore(Path path, BackupOptions options) throws IOException, InterruptedException {
        try (FileChannel channel = openFile(path)) {
            BackupFile file = new BackupFile(channel, path.toString());
            // Opening a session is a write to some backends, so the file comes first.
            String id = file.read((item, isPortable) -> {}).summary().id();
            try (OpenNamespace target = open(backend)) {
                Generation present = target.marker().generation();
                if (present.state() == Generation.State.ACTIVE
                        && present.source().equals(id)
                        && !options.replaces()) {
                    String note = "this backup was already restored here, so nothing was changed; to lose all later"
                            + " changes and restore it again, ask to replace the entries (--replace)";
                    return new RestoreResult(0, present.start(), List.of(note));
                }
                return restore(file, target, new RestoreNote(path), options);
            }
        }
    }

    private RestoreResult restore(BackupFile file, OpenNamespace target, RestoreNote note, BackupOptions options)
            throws IOException, InterruptedException {
        Restore restore = new Restore(target, recipes, options);
        BackupFile.Content content = restore.check(file);
        BackupFile.Origin origin = content.origin();
        Survey found = restore.checkTarget();

        long begun = target.nanos();
        Instant now = options.clock().instant();
        long floor = Math.max(options.tokensAbove(), Math.max(floorAt(now, origin), note.floorAt(now)));
        Restore.Claim claim = restore.claim(found, floor, content.summary().id());
        long entries = restore.load(claim, file, content.summary());
        if (!options.clientsStopped()) {
            waitForOldSessions(target, options.longestSessionTimeout().orElse(origin.sessionTimeout()), begun, options);
        }
        long start = claim.generation().start();
        List<String> notes = new ArrayList<>();
        note.write(start + target.support.leapAfter(claim.revision(), now), now).ifPresent(notes::add);
        if (start > Generation.revisionAt(now.plus(HARMLESS_LEAD))) {
            notes.add("tokens are now ahead of the clock, so take a new backup and keep it."
                    + " Older copies of volumes, and older backups in other directories, would let tokens fall");
        }
        restore.activate(claim);
        return new RestoreResult(entries, start, notes);
    }

    /** Returns a revision above all that the backup's source has handed out by now, and above earlier restores. */
    private static long floorAt(Instant now, BackupFile.Origin origin) {
        if (now.plus(CLOCK_TOLERANCE).isBefore(origin.takenAt())) {
            throw new TransferRefusedException("the clock of this machine shows " + now + ", but the backup is from "
                    + origin.takenAt() + "; tokens continue from the clock, so correct it first");
        }
        long reached = origin.revision() + origin.leap() + Generation.revisionsBetween(origin.takenAt(), now);
        return Math.max(reached, Generation.revisionAt(now));
    }

    private static void waitForOldSessions(OpenNamespace target, Duration time, long begun, BackupOptions options)
            throws InterruptedException {
        for (Duration left = time.minusNanos(target.nanos() - begun);
                left.compareTo(Duration.ZERO) > 0;
                left = time.minusNanos(target.nanos() - begun)) {
            options.progress()
                    .accept(new Progress(
                            Progress.Step.WAITING_FOR_OLD_SESSIONS,
                            time.minus(left).toSeconds(),
                            time.toSeconds()));
            target.pause(Collections.min(List.of(left, REPORT_INTERVAL)));
        }
    }

    /** See {@link io.quorate.Admin#move(String, BackupOptions)}. */
    public RestoreResult move(String uri, BackupOptions options) throws IOException, InterruptedException {
        if (uri.matches("(?i)embedded:(\\?.*)?")) {
            throw new TransferRefusedException(
                    "that backend keeps its data only in memory; name a directory, as in embedded:/var/lib/app");
        }
        try (Backend target = Backends.create(uri)) {
            // User and parameters may contain a password, and each client of the source can read the location.
            String location = uri.replaceFirst("//.*@", "//").replaceFirst("\\?.*", "");
            return move(target, location, options);
        }
    }

    /** See {@link io.quorate.Admin#move(Backend, String, BackupOptions)}. */
    public RestoreResult move(Backend to, String location, BackupOptions options)
            throws IOException, InterruptedException {
        if (location.isBlank()) {
            throw new IllegalArgumentException("the location must not be blank: it tells clients where the data went");
        }
        try (OpenNamespace source = open(backend);
                OpenNamespace target = open(to)) {
            return new Move(source, target, location, recipes, options).run();
        }
    }

    /** See {@link io.quorate.Admin#cancelMove}. */
    public boolean cancelMove() throws InterruptedException {
        try (OpenNamespace source = open(backend)) {
            return Move.cancel(source);
        }
    }

    /** Asks for a loss, and refuses the operation unless the caller accepts it. */
    static void confirm(BackupOptions options, String loss) {
        if (!options.confirmation().test(loss)) {
            throw new TransferRefusedException("nothing was changed, because this was not confirmed: " + loss);
        }
    }

    private OpenNamespace open(Backend on) throws InterruptedException {
        return OpenNamespace.open(context, on, sessionOptions);
    }
}
