package io.quorate.embedded.internal.session;

import io.quorate.embedded.internal.tree.RegisteredWatch;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.spi.WatchBatch;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one session with the same key and scope. They receive the same batches, so the group registers once
 * with the member, and computes each batch once. Confined to the ensemble's loop.
 *
 * <p>A watch that is added later first receives the whole state, and then the same batches as the others.
 *
 * <p>A batch carries a log index, two flags and the changes. The first flag marks a watch's <i>initial</i> batch. The
 * second marks a <i>gap</i>: notifications were missed, and the batch makes up for them. The {@code view} remembers the
 * keys that the served watches know.
 */
final class WatchGroup {

    final ClientWatch.Place place;
    final RegisteredWatch watcher;
    private final SessionLink link;
    private final Namespace namespace;
    private final WatchView view;
    private final WatchDeliveries deliveries;
    private final Set<ClientWatch> newWatches = new LinkedHashSet<>();
    private final Set<ClientWatch> served = new LinkedHashSet<>();

    /** An immutable copy of {@code served} that queued deliveries share; {@code null} after a change. */
    private @Nullable List<ClientWatch> servedNow;

    WatchGroup(SessionLink link, Namespace namespace, ClientWatch.Place place, WatchDeliveries deliveries) {
        this.link = link;
        this.namespace = namespace;
        this.place = place;
        this.view = new WatchView(namespace, place);
        this.deliveries = deliveries;
        this.watcher = new RegisteredWatch(link.session, place.absolute(), place.scope(), this::onChanges);
    }

    boolean isEmpty() {
        return newWatches.isEmpty() && served.isEmpty();
    }

    /** Adds a watch, which gets its first batch with the next state. */
    void add(ClientWatch watch) {
        newWatches.add(watch);
    }

    void remove(ClientWatch watch) {
        if (!newWatches.remove(watch) && served.remove(watch)) {
            servedNow = null;
        }
    }

    List<ClientWatch> watches() {
        return Stream.concat(served.stream(), newWatches.stream()).toList();
    }

    /** Resumes from the present state after changes may have been missed. Watches that were served before get a gap. */
    void resume(StateMachine state) {
        boolean knewNothing = view.isEmpty();
        List<WatchBatch.Change> changes = view.bringTo(state);
        if (!served.isEmpty()) {
            deliveries.toAll(new WatchBatch(state.appliedIndex(), false, true, changes), servedNow());
        }
        welcome(state, knewNothing ? changes : null);
    }

    /**
     * Sends the new watches their first batch, with all watched keys. The view must be up to date.
     *
     * @param wholeIfKnown the content of that batch, or {@code null} to read it from the state
     */
    void welcome(StateMachine state, @Nullable List<WatchBatch.Change> wholeIfKnown) {
        if (newWatches.isEmpty()) {
            return;
        }
        List<WatchBatch.Change> whole =
                wholeIfKnown == null ? new WatchView(namespace, place).bringTo(state) : wholeIfKnown;
        // An empty view was true at revision 0 as well.
        WatchBatch first = new WatchBatch(whole.isEmpty() ? 0 : state.appliedIndex(), true, false, whole);
        deliveries.toAll(first, List.copyOf(newWatches));
        served.addAll(newWatches);
        newWatches.clear();
        servedNow = null;
    }

    /** Reports what one transaction has changed. The member's state is just as the transaction left it. */
    private void onChanges(List<NodeChange> watched, long index) {
        StateMachine state = link.state();
        List<WatchBatch.Change> changes = state == null ? List.of() : view.take(watched, state);
        if (!changes.isEmpty()) {
            deliveries.toAll(new WatchBatch(index, false, false, changes), servedNow());
        }
    }

    private List<ClientWatch> servedNow() {
        if (servedNow == null) {
            servedNow = List.copyOf(served);
        }
        return servedNow;
    }
}
