package io.quorate.backup.internal;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.BackupSummary;
import io.quorate.backup.Backups;
import io.quorate.backup.DamagedBackupException;
import io.quorate.backup.Doubt;
import io.quorate.backup.Progress;
import io.quorate.backup.RestoreResult;
import io.quorate.backup.TransferRefusedException;
import io.quorate.backup.UnfinishedTransfer;
import io.quorate.internal.Printable;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the operations of {@link Backups}, which describes them. It checks the arguments and the file, opens the
 * sessions, and calls the steps in order. Safe for use by many threads.
 */
public final class Transfers {

    private static final Pattern LOCATING_PARAMETER = Pattern.compile("[?&]((schema|members)=[^&]*)");
    private static final int MAX_OWNER_NAME = 64;
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

    /** The clocks of two machines may differ by so much. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(10);

    /** The clock catches up with such a lead before an operator could restore again. */
    private static final Duration HARMLESS_LEAD = Duration.ofMinutes(1);

    private final RecipeContext context;
    private final Backend backend;
    private final SessionOptions sessionOptions;

    /** Creates the operations for the backend and the namespace of a client. */
    public Transfers(RecipeContext context, Backend backend) {
        SessionOptions ofClient = context.sessionOptions();
        this.context = context;
        this.backend = backend;
        this.sessionOptions = ofClient.toBuilder()
                .ownerName(OpenNamespace.OWNER_PREFIX + Printable.printable(ofClient.ownerName(), MAX_OWNER_NAME))
                .build();
    }

    /** See {@link Backups#check}. */
    public static BackupSummary check(Path file) throws IOException, InterruptedException {
        try (FileChannel channel = openFile(file)) {
            return new BackupFile(channel, file.toString())
                    .read((item, isPortable) -> {})
                    .summary();
        }
    }

    private static FileChannel openFile(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new DamagedBackupException(file + " does not exist or is not a file; name a backup", null);
        }
        return FileChannel.open(file);
    }

    /** See {@link Backups#backup(Path, BackupOptions)}. */
    public BackupSummary backup(Path file, BackupOptions options) throws IOException, InterruptedException {
        Path directory = PrivateFiles.directoryOf(file);
        if (!Files.isDirectory(directory) || (Files.exists(file) && !Files.isRegularFile(file))) {
            throw new TransferRefusedException(file + " cannot be a backup; name a file in a directory that exists");
        }
        Questions questions = new Questions(options);
        try (OpenNamespace source = open(backend)) {
            Marker marker = source.marker();
            String movedTo = (marker.isUntouched() ? marker.former() : marker.generation())
                    .below(source.outer())
                    .location();
            if (!movedTo.isEmpty()) {
                questions.raise(
                        Doubt.OUTDATED_SOURCE,
                        "the data of " + source.name() + " has moved to " + movedTo
                                + ", or is moving there. Take backups of that place");
            }
            return PrivateFiles.replace(file, channel -> {
                Backup backup = new Backup(source, options, Optional.of(directory));
                Backup.Taken taken = backup.writeTo(new BackupFile(channel, file.toString()));
                if (source.hasGenerationChanged()) {
                    throw new TransferRefusedException("a restore or a move began during the backup; run it again");
                }
                backup.check(taken, questions);
                if (Files.exists(file) && Files.size(file) > 0) {
                    Optional<String> mismatch = ReplacedFile.mismatch(file, taken);
                    mismatch.ifPresent(finding -> questions.raise(Doubt.OTHER_DATA, file + " " + finding));
                    // A regular backup must not fill the disk, so only unrelated content gets a name of its own.
                    Path kept = mismatch.isPresent()
                            ? ReplacedFile.newName(directory, source, options)
                            : directory.resolve(file.getFileName() + ".previous");
                    questions.confirm(
                            "file", file + " is replaced" + (Files.exists(kept) ? ", and so is " + kept : ""));
                    ReplacedFile.keep(file, kept);
                    options.notices().accept("the former content of the file is saved in " + kept);
                }
                return taken.content().summary();
            });
        }
    }

    /** See {@link Backups#restore(Path, BackupOptions)}. */
    public RestoreResult restore(Path path, BackupOptions options) throws IOException, InterruptedException {
        try {
            return restoreFile(path, options);
        } catch (OutcomeUnknownException e) {
            // No backend reports its free room, so this is the one refusal that can follow the deletion.
            if (!(e.getCause() instanceof BackendUnavailableException refusal)
                    || refusal.reason() != BackendUnavailableException.Reason.STORAGE_FULL) {
                throw e;
            }
            try {
                restoreFormerEntries(options);
            } catch (IOException | QuorateException second) {
                e.addSuppressed(second);
                throw e;
            }
            String state = "the target is open, and has its former entries again";
            options.onUnfinished().accept(new UnfinishedTransfer(state, false, Optional.empty()));
            throw new TransferRefusedException(
                    "the target has no room for the backup; " + state + ". The cause: " + refusal.getMessage());
        }
    }

    /** Opens a target that a failed restore has left closed, with the entries that it had before. */
    private void restoreFormerEntries(BackupOptions options) throws IOException, InterruptedException {
        Optional<Path> saved;
        try (OpenNamespace target = open(backend)) {
            saved = target.marker().replaced();
        }
        if (saved.isEmpty()) {
            cancelRestore();
            return;
        }
        // The failed restore has asked its questions, and has waited for the clients.
        BackupOptions.Builder again = BackupOptions.builder()
                .replace(true)
                .allow(Doubt.values())
                .confirmation(loss -> true)
                .clientsStopped(true)
                .progress(options.progress());
        options.clock().ifPresent(again::clock);
        restoreFile(saved.get(), again.build());
    }

    private RestoreResult restoreFile(Path path, BackupOptions options) throws IOException, InterruptedException {
        try (FileChannel channel = openFile(path)) {
            BackupFile file = new BackupFile(channel, path.toString());
            Questions questions = new Questions(options);
            // Opening a session is a write to some backends, so the files come first.
            TargetCheck.Incoming incoming = checkFile(file, path, options, questions);
            RestoreNote note = RestoreNote.readBeside(path);
            try (OpenNamespace target = open(backend)) {
                Generation present = target.marker().generation().below(target.outer());
                if (present.state() == Generation.State.ACTIVE
                        && present.source().equals(incoming.id())
                        && !options.replaces()) {
                    String remark = "this backup was already restored here, so nothing was changed; to lose all later"
                            + " changes and restore it again, ask to replace the entries (--replace)";
                    return new RestoreResult(0, present.start(), List.of(remark), Optional.empty());
                }
                Restore restore = new Restore(target, options, questions, PrivateFiles.directoryOf(path));
                TargetCheck check = new TargetCheck(target, options, questions, incoming);
                return restore(file, target, restore, check, note, options);
            }
        }
    }

    private TargetCheck.Incoming checkFile(BackupFile file, Path path, BackupOptions options, Questions questions)
            throws IOException, InterruptedException {
        Inventory data = new Inventory();
        BackupSummary summary =
                file.read((item, isPortable) -> data.add(item.entry())).summary();
        options.notices()
                .accept("source: " + path + ", a backup of " + summary.namespace() + " from " + summary.takenAt());
        Key arrival = OpenNamespace.locationIn(backend, sessionOptions.namespace());
        if (!arrival.equals(summary.namespace())) {
            questions.raise(
                    Doubt.OTHER_NAMESPACE,
                    "the backup is of the namespace " + summary.namespace() + ", but the target is " + arrival
                            + ". An application that looks in the former finds no data, and its tokens may fall."
                            + " The path of a ZooKeeper URI is a part of the namespace");
        }
        data.complete().checkParts("the backup", questions);
        if (data.entries() == 0) {
            questions.raise(Doubt.EMPTY_SOURCE, "the backup has no data, so it may be from after the loss");
        }
        return new TargetCheck.Incoming(summary, data, summary.id(), "");
    }

    private static RestoreResult restore(
            BackupFile file,
            OpenNamespace target,
            Restore restore,
            TargetCheck check,
            RestoreNote note,
            BackupOptions options)
            throws IOException, InterruptedException {
        BackupFile.Content content = restore.check(file);
        BackupFile.Origin origin = content.origin();
        TargetCheck.Found found = check.run();
        restore.checkCanSave(found);
        Instant checked = target.now(options);
        restore.confirmTokens(floorAt(checked, origin, note), checked);
        restore.tryAccessLists();

        long begun = target.nanos();
        // The operator may have taken minutes to confirm, so the floor follows from a new reading of the clock.
        Instant now = target.now(options);
        long floor = Math.max(options.tokensAbove(), floorAt(now, origin, note));
        String subject = "backup " + content.summary().id() + " of " + origin.namespace() + " from " + origin.takenAt();
        Rollback.Work<RestoreResult> writes = () -> {
            Claim claim = restore.claim(found, floor, content.summary().id(), target.action("restore begin", subject));
            if (!options.clientsStopped()) {
                waitForOldSessions(
                        target, options.longestSessionTimeout().orElse(origin.sessionTimeout()), begun, options);
            }
            Optional<Path> saved = restore.save(claim, check);
            long entries = restore.load(claim, file, content.summary(), saved);
            List<String> notes = new ArrayList<>();
            note.write(claim.start() + target.support.leapAfter(claim.revision(), now), now)
                    .ifPresent(notes::add);
            if (claim.start() > Generation.revisionAt(now.plus(HARMLESS_LEAD))) {
                notes.add("tokens are now ahead of the clock, so take a new backup and keep it."
                        + " Older copies of volumes, and older backups in other directories, would let tokens fall");
            }
            claim.activate(target.action("restore", subject).replacing(Restore.describe(saved)));
            return new RestoreResult(entries, claim.start(), notes, saved);
        };
        return Rollback.around(writes, restore::undo, options);
    }

    /** See {@link Backups#cancelRestore}. */
    public boolean cancelRestore() throws InterruptedException {
        try (OpenNamespace target = open(backend)) {
            target.outer().ensureActive();
            Marker marker = target.marker();
            if (!marker.is(Generation.State.RESTORING)) {
                marker.generation().ensureActive();
                return nothingToCancel(target);
            }
            if (marker.has(Marker.COPIED)) {
                throw new TransferRefusedException(
                        "a move has copied all entries, and may have closed its source for good;"
                                + " run that move again, or cancel it with both URIs (move --cancel --to)");
            }
            Claim.cancel(target, marker);
            return true;
        }
    }

    /** Returns false, unless the place looks wrong. The operator would then believe that a closed namespace is open. */
    private static boolean nothingToCancel(OpenNamespace namespace) throws InterruptedException {
        Optional<String> doubt = namespace.place().doubt();
        if (doubt.isPresent()) {
            throw new TransferRefusedException(
                    "nothing was cancelled; check the URI and the namespace: " + doubt.get());
        }
        return false;
    }

    /** Returns a revision above all that the backup's source has handed out by now, and above earlier restores. */
    private static long floorAt(Instant now, BackupFile.Origin origin, RestoreNote note) {
        if (now.plus(CLOCK_TOLERANCE).isBefore(origin.takenAt())) {
            throw new TransferRefusedException("the clock of this machine shows " + now + ", but the backup is from "
                    + origin.takenAt() + "; tokens continue from the clock, so correct it first");
        }
        long reached = origin.revision() + origin.leap() + Generation.revisionsBetween(origin.takenAt(), now);
        return Math.max(Math.max(reached, Generation.revisionAt(now)), note.floorAt(now));
    }

    private static void waitForOldSessions(OpenNamespace target, Duration time, long begun, BackupOptions options)
            throws InterruptedException {
        for (Duration left = time.minusNanos(target.nanos() - begun);
                left.compareTo(Duration.ZERO) > 0;
                left = time.minusNanos(target.nanos() - begun)) {
            options.progress()
                    .accept(new Progress(
                            Progress.Phase.WAITING_FOR_OLD_SESSIONS,
                            time.minus(left).toSeconds(),
                            time.toSeconds()));
            target.pause(Collections.min(List.of(left, REPORT_INTERVAL)));
        }
    }

    /** See {@link Backups#move(String, BackupOptions)}. */
    public RestoreResult move(String uri, BackupOptions options) throws IOException, InterruptedException {
        if (uri.matches("(?i)embedded:(\\?.*)?")) {
            throw new TransferRefusedException(
                    "that backend keeps its data only in memory; name a directory, as in embedded:/var/lib/app");
        }
        if (Backends.startsMember(uri)) {
            throw new TransferRefusedException("a member: URI would start that member only for the move; run each"
                    + " member without the application, as quorate serve --config FILE does, and pass the backend"
                    + " of one, or use quorate move. Start the application on their directories after the move");
        }
        try (Backend target = Backends.create(uri)) {
            return move(target, locationOf(uri), options);
        }
    }

    /** Keeps the parts of a URI that locate the data. The others may be secret, and each client reads the result. */
    private static String locationOf(String uri) {
        Matcher locating = LOCATING_PARAMETER.matcher(uri);
        return uri.replaceFirst("\\?.*", "").replaceFirst("//.*@", "//")
                + (locating.find() ? "?" + locating.group(1) : "");
    }

    /** See {@link Backups#move(Backend, String, BackupOptions)}. */
    public RestoreResult move(Backend to, String location, BackupOptions options)
            throws IOException, InterruptedException {
        if (location.isBlank()) {
            throw new IllegalArgumentException("the location must not be blank: it tells clients where the data went");
        }
        options.notices().accept("target: " + location + ", namespace " + sessionOptions.namespace());
        try (OpenNamespace source = open(backend)) {
            return new Move(source, location, options).run(to);
        }
    }

    /** See {@link Backups#cancelMove()}. */
    public boolean cancelMove() throws InterruptedException {
        try (OpenNamespace source = open(backend)) {
            return Move.cancel(source) || nothingToCancel(source);
        }
    }

    /** See {@link Backups#cancelMove(Backend)}. */
    public boolean cancelMove(Backend to) throws InterruptedException {
        try (OpenNamespace source = open(backend);
                OpenNamespace target = source.openOn(to)) {
            return Move.cancel(source, target) || nothingToCancel(source);
        }
    }

    private OpenNamespace open(Backend on) throws InterruptedException {
        return OpenNamespace.open(context, on, sessionOptions);
    }
}
