package io.quorate.backup.internal;

import io.quorate.Key;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.BackupSummary;
import io.quorate.backup.Doubt;
import io.quorate.backup.TransferRefusedException;
import io.quorate.spi.Generation;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the namespace that a restore or a move will write into, and writes nothing. A likely mistake, such as live
 * clients or foreign data, raises a {@link Doubt}, which ends the command unless the operator allows it.
 *
 * <p>The {@link Marker} has the target's {@link Generation}: its state, the id of the backup or move that led to it
 * ({@code source}), and the new place of data that has moved away ({@code location}). It also shows how far an
 * unfinished restore or move has come: {@code WRITTEN} once entries may have changed, and {@code COPIED} once a move
 * has written all of them.
 */
final class TargetCheck {

    /** The target as the check has read it. */
    record Found(Marker marker, Survey survey, Inventory data) {}

    /**
     * The data that a target is to receive.
     *
     * @param id the id of the backup, or the prefix of the ids of all moves from one source. An unfinished generation
     *     whose {@code source} begins with it is from an earlier run of this command
     * @param arrivedBy identifies the move that has brought the data to its present place; may be empty
     */
    record Incoming(BackupSummary summary, Inventory data, String id, String arrivedBy) {}

    private final OpenNamespace target;
    private final BackupOptions options;
    private final Questions questions;
    private final Incoming incoming;

    TargetCheck(OpenNamespace target, BackupOptions options, Questions questions, Incoming incoming) {
        this.target = target;
        this.options = options;
        this.questions = questions;
        this.incoming = incoming;
    }

    /** Checks the target, and again after each question, because an operator may take long to answer. */
    Found run() throws IOException, InterruptedException {
        while (true) {
            int asked = questions.count();
            Found found = read();
            check(found);
            if (questions.count() == asked) {
                return found;
            }
        }
    }

    Found read() throws IOException, InterruptedException {
        Marker marker = target.marker();
        Inventory data = new Inventory();
        Survey survey = Survey.of(target, options, item -> data.add(item.entry()));
        return new Found(marker, survey, data.complete());
    }

    private void check(Found found) throws InterruptedException {
        Marker marker = found.marker();
        target.outer().ensureActive();
        if (marker.is(Generation.State.MOVING)) {
            throw new TransferRefusedException(
                    "the target is the source of a move that is not complete; run that move again, or cancel it");
        }
        checkMoved(found);
        if (marker.is(Generation.State.RESTORING)
                && !marker.generation().source().startsWith(incoming.id())) {
            checkTakeover(marker);
        }
        if (!marker.has(Marker.WRITTEN)) {
            checkMayReplace(found.data());
        }
        if (marker.is(Generation.State.ACTIVE)) {
            checkClients(found.survey());
        }
        confirmDeletion(found);
    }

    /**
     * Raises a doubt if the command would open a namespace again whose data has moved away. Moving that data back is no
     * mistake, and a nested namespace that is also closed in the incoming data stays closed.
     */
    private void checkMoved(Found found) {
        Map<Key, Generation> closed = new TreeMap<>(found.data().closed);
        closed.keySet().removeAll(incoming.data().closed.keySet());
        closed.put(Key.ROOT, found.marker().former());
        closed.forEach((namespace, generation) -> {
            boolean movesBack = namespace.isRoot() && generation.source().equals(incoming.arrivedBy());
            if (!generation.location().isEmpty() && !movesBack) {
                questions.raise(
                        Doubt.MOVED_TARGET,
                        (namespace.isRoot() ? "" : namespace + " in ") + "the target has moved to "
                                + generation.location()
                                + ", and would serve clients again."
                                + " If that place still serves, a lock can have two holders");
            }
        });
    }

    private void checkTakeover(Marker marker) {
        if (!options.replaces()) {
            throw new TransferRefusedException("another restore or move into the target is not complete;"
                    + " finish it, cancel it, or ask to replace it (--replace)");
        }
        if (marker.has(Marker.COPIED)) {
            questions.raise(Doubt.OTHER_DATA, "the target has the data of a move that lacks only its last step");
        }
        questions.confirm("takeover", "another restore or move into the target is abandoned");
    }

    void checkMayReplace(Inventory data) {
        if (data.entries() > 0 && !options.replaces()) {
            throw new TransferRefusedException("the target is not empty: it has " + data.entries()
                    + " entries. Choose an empty namespace, or ask to replace them (--replace)");
        }
        data.foreignTo(incoming.data())
                .ifPresent(example -> questions.raise(
                        Doubt.OTHER_DATA,
                        "the target has data of which the source has nothing, such as " + example
                                + ", so it may belong to another application"));
    }

    /**
     * Clients <i>inside</i> are known to use the target. Those <i>nearby</i> use its backend, in an unknown namespace.
     */
    private void checkClients(Survey survey) throws InterruptedException {
        Clients clients = Clients.of(target, survey);
        String advice = ". The session of a killed process counts until it expires";
        if (!clients.inside().isEmpty()) {
            questions.raise(
                    Doubt.LIVE_TARGET,
                    "the target has live clients, which would lose their sessions and locks: "
                            + Clients.list(clients.inside()) + advice);
        } else if (!clients.nearby().isEmpty()) {
            questions.raise(
                    Doubt.SHARED_BACKEND,
                    "the target's backend has live clients, which may use this namespace: "
                            + Clients.list(clients.nearby()) + advice);
        }
    }

    void confirmDeletion(Found found) {
        if (found.data().entries() > 0) {
            String which = found.marker().has(Marker.WRITTEN)
                    ? " entries that an unfinished restore or move has left"
                    : " entries of the target and their parents";
            questions.confirm(
                    "target",
                    found.data().entries() + which + " are deleted in " + target.name() + ", and replaced by "
                            + incoming.summary().entries() + " entries of "
                            + incoming.summary().namespace() + " from "
                            + incoming.summary().takenAt());
        }
    }
}
