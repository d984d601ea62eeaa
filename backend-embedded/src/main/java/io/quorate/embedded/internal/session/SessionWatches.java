package io.quorate.embedded.internal.session;

import io.quorate.Key;
import io.quorate.embedded.internal.tree.StateMachine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The open watches of an embedded session. Watches with the same key and scope share a {@link WatchGroup}, which is
 * registered once with the member that serves the session, and again after each reconnection. Confined to the
 * ensemble's loop.
 */
final class SessionWatches {

    private final SessionLink link;
    private final Namespace namespace;
    private final WatchDeliveries deliveries;
    private final Map<ClientWatch.Place, WatchGroup> groups = new LinkedHashMap<>();

    SessionWatches(SessionLink link, Namespace namespace, EventLoopOutbox outbox) {
        this.link = link;
        this.namespace = namespace;
        this.deliveries = new WatchDeliveries(outbox);
    }

    /** Adds a watch. It gets its first batch, with all watched keys, now or when the session is connected again. */
    void add(ClientWatch watch) {
        if (watch.isClosed()) {
            return;
        }
        WatchGroup group = groups.get(watch.place);
        if (group == null) {
            // A watch "from the root" reports absolute keys, and ignores the session's namespace.
            group = new WatchGroup(
                    link, watch.place.isFromRoot() ? new Namespace(Key.ROOT) : namespace, watch.place, deliveries);
            groups.put(group.place, group);
            group.add(watch);
            serve(group);
            return;
        }
        group.add(watch);
        // While the session is connected, the group gets every change, so its view is the present state.
        StateMachine state = link.state();
        if (state != null) {
            // With null, the group reads the first batch from the state.
            group.welcome(state, null);
        }
    }

    void remove(ClientWatch watch) {
        WatchGroup group = groups.get(watch.place);
        if (group == null) {
            return;
        }
        group.remove(watch);
        if (group.isEmpty()) {
            groups.remove(group.place);
            link.unwatch(group.watcher);
        }
    }

    /** Watches at the new member, and brings each listener to that member's state. */
    void resume() {
        deliveries.overNewLink();
        List.copyOf(groups.values()).forEach(this::serve);
    }

    private void serve(WatchGroup group) {
        StateMachine state = link.watch(group.watcher);
        if (state != null) {
            group.resume(state);
        }
    }

    /** Returns the watched keys, for display. */
    List<String> names() {
        return groups.keySet().stream()
                .filter(place -> !place.isFromRoot())
                .map(place -> place.absolute() + " (" + place.scope() + ")")
                .toList();
    }

    /** Removes all watches when the session ends, and returns them so that the caller can notify them. */
    List<ClientWatch> end() {
        List<ClientWatch> watching = new ArrayList<>();
        groups.values().forEach(group -> watching.addAll(group.watches()));
        groups.clear();
        return watching;
    }
}
