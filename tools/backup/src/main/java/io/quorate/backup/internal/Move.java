package io.quorate.backup.internal;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.QuorateException;
import io.quorate.SessionId;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.BackupSummary;
import io.quorate.backup.Doubt;
import io.quorate.backup.RestoreResult;
import io.quorate.backup.TransferRefusedException;
import io.quorate.backup.UnfinishedTransfer;
import io.quorate.spi.Backend;
import io.quorate.spi.Generation;
import io.quorate.spi.Place;
import io.quorate.spi.Read;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Moves a namespace to another backend. At no time do both serve clients:
 *
 * <ol>
 *   <li>The source becomes {@code MOVING}, and the target {@code RESTORING}.
 *   <li>The clients of the source give up their leases. Then the target receives the entries.
 *   <li>The source becomes {@code MOVED}. From here on the move cannot be cancelled.
 *   <li>The target becomes {@code ACTIVE}.
 * </ol>
 *
 * <p>Each namespace stores these states in its {@link Generation}. There, {@code source} is the id of the move, so that
 * a second call knows how far the first one came, and {@code location} is the new place of data that moves away. A
 * {@link Marker} is a snapshot of the generation and its progress. The <i>outer</i> generation is that of the
 * namespaces above. {@code ensureActive()} throws for each state but {@code ACTIVE}.
 *
 * <p>A {@link Doubt} is a likely mistake of the operator. Raising one ends the command unless the operator allows it.
 */
final class Move {

    static final String ID_PREFIX = "move-";

    private final OpenNamespace source;

    /** The target's URI, which the source names to its clients. */
    private final String location;

    private final BackupOptions options;
    private final Questions questions;
    private final Backup backup;

    Move(OpenNamespace source, String location, BackupOptions options) {
        this.source = source;
        this.location = location;
        this.options = options;
        this.questions = new Questions(options);
        this.backup = new Backup(source, options, Optional.empty());
    }

    /** Returns the beginning of the ids of all moves from one source. */
    private static String idPrefixOf(OpenNamespace source) {
        return ID_PREFIX + Integer.toHexString(source.name().hashCode()) + "-";
    }

    private static String idPrefixOf(OpenNamespace source, OpenNamespace target) {
        return idPrefixOf(source) + Integer.toHexString(target.name().hashCode()) + "-";
    }

    /** Runs the move. It checks the source first, because opening the target may create tables or a directory. */
    RestoreResult run(Backend backend) throws IOException, InterruptedException {
        source.outer().ensureActive();
        Marker marker = source.marker();
        if (marker.is(Generation.State.RESTORING)) {
            marker.generation().ensureActive();
        }
        if (marker.is(Generation.State.MOVING)
                && !marker.generation().location().equals(location)) {
            throw new TransferRefusedException(
                    "a move to " + marker.generation().location() + " is not complete; finish it, or cancel it first");
        }
        // A trial finds most obstacles while the clients still work.
        try (FileChannel channel = PrivateFiles.temporary(Optional.empty())) {
            BackupFile file = new BackupFile(channel, "a temporary file");
            Backup.Taken trial = backup.writeTo(file);
            Clients clients = Clients.of(source, trial.survey());
            boolean isNew = marker.is(Generation.State.ACTIVE);
            if (isNew) {
                checkSource(trial, clients);
                checkNamespace(backend, clients);
            }
            try (OpenNamespace target = source.openOn(backend)) {
                return new Transfer(target, marker, trial).run(file, channel);
            }
        }
    }

    /**
     * Checks for a mistyped source, and asks before its clients lose their locks. Clients <i>inside</i> are known to
     * use the namespace. Those <i>nearby</i> use the same backend, in an unknown namespace.
     */
    private void checkSource(Backup.Taken trial, Clients clients) throws InterruptedException {
        backup.check(trial, questions);
        if (trial.looksUnused() && clients.inside().isEmpty()) {
            checkNoOtherClients(clients);
        }
        List<Key> nested = Stream.concat(
                        trial.data().namespaces(),
                        trial.survey().tickets.stream().map(Inventory::namespaceOf))
                .filter(namespace -> !namespace.isRoot())
                .distinct()
                .limit(5)
                .toList();
        if (!nested.isEmpty()) {
            questions.raise(
                    Doubt.NESTED_NAMESPACES,
                    "the move would also take all namespaces below the source, such as " + nested);
        }
        Map<SessionId, String> live = clients.inside().isEmpty() ? clients.nearby() : clients.inside();
        if (!live.isEmpty()) {
            questions.confirm(
                    "clients",
                    "the clients of " + source.name() + " lose their locks, and cannot work until they use " + location
                            + (clients.inside().isEmpty()
                                    ? ". These clients of the backend may use other namespaces: "
                                    : ". Connected are ")
                            + Clients.list(live));
        }
    }

    /** The move of a mistyped namespace stops no client, so the application would then run on both backends. */
    private void checkNoOtherClients(Clients clients) throws InterruptedException {
        Place place = source.place();
        if (!clients.nearby().isEmpty() || !place.otherNamespaces().isEmpty()) {
            String others = place.otherNamespaces().isEmpty()
                    ? "the clients " + Clients.list(clients.nearby())
                    : place.describeOthers();
            questions.raise(
                    Doubt.OTHER_CLIENTS,
                    "no application is known to use " + source.location() + ", but this backend has " + others
                            + ". The move does not stop clients of other namespaces. If one of them gets the new URI,"
                            + " a lock can have two holders");
        }
    }

    /**
     * Checks that clients will find the data after they have changed only their URI. The path of a ZooKeeper URI is a
     * part of the namespace, so the clients {@code byPath}, which name it only there, lose it with that URI.
     */
    private void checkNamespace(Backend backend, Clients clients) {
        Key namespace = source.session.options().namespace();
        Key arrival = OpenNamespace.locationIn(backend, namespace);
        boolean losesPath =
                OpenNamespace.pathOf(backend).isEmpty() && !clients.byPath().isEmpty();
        if (losesPath && !namespace.isRoot()) {
            questions.raise(
                    Doubt.OTHER_NAMESPACE,
                    "clients have " + source.location() + " in their URI, and would find no data"
                            + " with only a new URI. Give the URI and the namespace as the application does");
        }
        boolean suitsClients =
                losesPath && clients.byPath().containsAll(clients.inside().keySet());
        if (!arrival.equals(source.location()) && !suitsClients) {
            questions.raise(
                    Doubt.OTHER_NAMESPACE,
                    "the data of " + source.location() + " would arrive in " + arrival
                            + ", where only clients with the URI " + location + " and the namespace " + namespace
                            + " find it");
        }
    }

    /** The part of a move that needs the target. */
    private final class Transfer {

        private final OpenNamespace target;

        /** The source's marker when this command began. */
        private final Marker before;

        private final String id;
        private final Restore restore;
        private final TargetCheck check;

        Transfer(OpenNamespace target, Marker before, Backup.Taken trial) {
            this.target = target;
            this.before = before;
            boolean isMoved = before.is(Generation.State.MOVED);
            this.id = isMoved
                    ? before.generation().source()
                    : idPrefixOf(source, target) + source.session.id() + "-"
                            + target.now(options).toEpochMilli();
            // By default, the former entries of the target are saved in the working directory.
            this.restore = new Restore(target, options, questions, Path.of(""));
            TargetCheck.Incoming incoming = new TargetCheck.Incoming(
                    trial.content().summary(),
                    trial.data(),
                    idPrefixOf(source),
                    before.former().source());
            this.check = new TargetCheck(target, options, questions, incoming);
        }

        RestoreResult run(BackupFile file, FileChannel channel) throws IOException, InterruptedException {
            if (before.is(Generation.State.MOVED)) {
                return finish();
            }
            checkNotWithinTarget();
            restore.check(file);
            restore.checkCanSave(check.run());
            restore.tryAccessLists();
            // Discard the trial. The real copy is taken once the source is closed.
            channel.truncate(0);
            return Rollback.around(() -> copy(file), this::undo, options);
        }

        /** Completes a move that has passed the point of no return. The target has all entries by then. */
        private RestoreResult finish() throws IOException, InterruptedException {
            Marker marker = target.marker();
            Generation arrived = marker.generation();
            if (!arrived.source().equals(id) || !arrived.location().isEmpty()) {
                throw new TransferRefusedException(
                        "the data has already moved to " + before.generation().location()
                                + "; move it from there. If that place is lost, take a backup here and restore it");
            }
            if (arrived.state() == Generation.State.ACTIVE) {
                return new RestoreResult(
                        0, arrived.start(), List.of("this move was already complete"), Optional.empty());
            }
            Claim claim = new Claim(target, marker, arrived);
            return Rollback.around(
                    () -> {
                        claim.take(target.action("move begin", "from " + source.name()));
                        return activate(claim, 0, marker.replaced());
                    },
                    this::undo,
                    options);
        }

        private RestoreResult copy(BackupFile file) throws IOException, InterruptedException {
            Generation moving = before.generation().in(Generation.State.MOVING, id, location);
            long revision =
                    source.change(before.closeAs(moving).build(), source.action("move begin", "to " + location));
            // Close the target before anything else, because the source already names it to its clients. The floor of
            // its tokens is 0 until the copy shows the last revision of the source.
            Claim claim = restore.claim(checkApart(), 0, id, target.action("move begin", "from " + source.name()));
            Backup.Taken taken = backup.writeTo(file);
            BackupSummary summary = restore.check(file).summary();
            restore.tryAccessLists();

            source.awaitRelease(taken.survey().tickets, options);

            Optional<Path> saved = restore.save(claim, check);
            claim.raiseTo(summary.revision());
            long entries = restore.load(claim, file, summary, saved) - taken.data().bookkeeping;
            claim.reach(Marker.COPIED, "");
            Bytes moved = moving.in(Generation.State.MOVED, id, location).format();
            source.change(
                    Commit.builder()
                            .op(new Op.Update(Generation.KEY, moved, revision))
                            .delete(Marker.BEFORE)
                            .build(),
                    source.action("move", "to " + location));
            return activate(claim, entries, saved);
        }

        private RestoreResult activate(Claim claim, long entries, Optional<Path> saved) throws InterruptedException {
            claim.activate(target.action("move", "from " + source.name()).replacing(Restore.describe(saved)));
            String note = "restart the clients with the URI " + location + " and the namespace "
                    + source.session.options().namespace() + "; add their credentials and TLS settings";
            return new RestoreResult(entries, claim.start(), List.of(note), saved);
        }

        /** Two URIs can name one backend. The target then sees an entry that the source's session owns. */
        private void checkNotWithinTarget() throws InterruptedException {
            Key outer = target.location();
            if (source.location().startsWith(outer)) {
                Key probe = Key.ROOT.child("~" + id);
                String absolute = source.location().child(probe.name()).toString();
                Key seen = Key.of(
                        absolute.substring(outer.isRoot() ? 0 : outer.toString().length()));
                source.change(Commit.builder().createOwned(probe, null).build());
                if (target.await("reading the target", () -> target.session.get(seen, Read.SYNCED))
                        .isPresent()) {
                    throw overlap();
                }
            }
        }

        /** Checks the target again. It may lie within the source, and then sees the source's generation. */
        private TargetCheck.Found checkApart() throws IOException, InterruptedException {
            if (target.marker().generation().source().equals(id)
                    || target.readOuter().source().equals(id)) {
                throw overlap();
            }
            TargetCheck.Found found = check.run();
            if (found.survey().generations.values().stream()
                    .anyMatch(nested -> nested.source().equals(id))) {
                throw overlap();
            }
            return found;
        }

        /** Opens the source unless it is marked as moved, and the target unless its entries have changed. */
        private Rollback.Undone undo() throws InterruptedException {
            // First, because the source may not answer.
            restore.abandonWrites();
            Marker marker = source.marker();
            if (marker.is(Generation.State.MOVED)) {
                UnfinishedTransfer report = new UnfinishedTransfer(
                        "the source " + source.name() + " is closed for good; the target " + target.name()
                                + " has all entries, but may still be closed",
                        false,
                        Optional.empty());
                return new Rollback.Undone(report, false);
            }
            boolean isOwn = marker.generation().source().equals(id);
            if (isOwn) {
                reopen(source, marker);
            }
            boolean serves = isOwn || marker.is(Generation.State.ACTIVE);
            Rollback.Undone ofTarget = restore.undo();
            UnfinishedTransfer rest = ofTarget.report();
            UnfinishedTransfer report = new UnfinishedTransfer(
                    "the source " + source.name()
                            + (serves ? " serves, so clients must keep its URI; " : " is closed to clients; ")
                            + rest.state(),
                    rest.canBeCancelled() || !serves,
                    rest.replaced());
            return new Rollback.Undone(report, serves && ofTarget.isComplete());
        }
    }

    private static TransferRefusedException overlap() {
        return new TransferRefusedException(
                "the target is the source, or one lies within the other; choose another target");
    }

    private static void reopen(OpenNamespace source, Marker marker) throws InterruptedException {
        Generation former = marker.former();
        Commit.Builder commit = marker.changeTo(
                former.in(Generation.State.ACTIVE, former.source(), "").format());
        marker.children().filter(Marker.BEFORE::equals).forEach(commit::delete);
        try {
            source.change(
                    commit.build(),
                    source.action("move cancel", "to " + marker.generation().location()));
        } catch (QuorateException e) {
            throw Rollback.afterWrites(e, "the source " + source.name() + " may be open or closed");
        }
    }

    /** Lets clients use the source of an interrupted move again. Returns false if there is no such move. */
    static boolean cancel(OpenNamespace source) throws InterruptedException {
        source.outer().ensureActive();
        Marker marker = source.marker();
        if (marker.is(Generation.State.MOVED)) {
            throw new TransferRefusedException(
                    "the data has moved to " + marker.generation().location()
                            + ", which may serve clients; run the move again to complete it, or move the data back");
        }
        if (marker.is(Generation.State.RESTORING)) {
            throw new TransferRefusedException("this is the target of a move or a restore; name the source of the move,"
                    + " or cancel the restore (restore --cancel)");
        }
        if (marker.is(Generation.State.MOVING)) {
            reopen(source, marker);
        }
        return marker.is(Generation.State.MOVING);
    }

    /** Cancels a move on both sides. Returns false if neither was closed. */
    static boolean cancel(OpenNamespace source, OpenNamespace target) throws InterruptedException {
        // The target is read first. A move that continues after the source has opened must change this marker.
        Marker marker = target.marker();
        String id = marker.generation().source();
        boolean isClaimed = marker.is(Generation.State.RESTORING);
        Generation moving = source.marker().generation();
        if (moving.state() == Generation.State.MOVING
                && !id.equals(moving.source())
                && !moving.source().startsWith(idPrefixOf(source, target))) {
            throw new TransferRefusedException("nothing was changed, because the target of this move is "
                    + moving.location() + "; name that one, or none to open only the source");
        }
        if (isClaimed && !id.startsWith(idPrefixOf(source)) && !id.equals(moving.source())) {
            throw new TransferRefusedException("nothing was changed, because another restore or move has closed "
                    + target.name() + "; check both URIs");
        }
        boolean wasMoving = cancel(source);
        if (isClaimed) {
            try {
                Claim.cancel(target, marker);
            } catch (TransferRefusedException e) {
                throw new TransferRefusedException("the source serves, but " + e.getMessage());
            }
        }
        return wasMoving || isClaimed;
    }
}
