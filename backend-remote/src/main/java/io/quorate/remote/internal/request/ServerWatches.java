package io.quorate.remote.internal.request;

import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.SessionEventLoop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages the watches of a session on the server, and ensures that no reply overtakes the batch of a watch.
 *
 * <p>A <i>target</i> receives the events of a node, and delivers the changes to its listener in <i>batches</i>. It is
 * <i>unsettled</i> while it owes a batch.
 *
 * <p>There is at most one watch per node and mode, which all its targets share. After a reconnection, the targets set
 * all watches again. ZooKeeper's client sets the persistent ones again, too, but ignores it if a busy server refuses
 * that. To remove a watch, this class removes all watches of this connection on the node, because the request that
 * names one watcher leaves it on the server.
 *
 * <p>Events go to the targets at the node and above it. A reply about a node waits while one of its targets has
 * undelivered changes. Confined to the event loop.
 */
public final class ServerWatches {

    private static final Logger log = BackendText.logger(ServerWatches.class);

    /** Receives the changes of a node. */
    public interface Target {

        /** Returns the node that is watched. */
        String path();

        /** Returns whether the nodes below are watched, too. */
        boolean isRecursive();

        /**
         * Handles a change.
         *
         * @param exists whether the node exists after the change
         * @param path the node
         * @param zxid the revision of the change, not positive if the server or the client does not report it
         */
        void onEvent(boolean exists, String path, long zxid);

        /**
         * Handles the refusal of the watch. The reads that followed it are void.
         *
         * @param code the reason; {@link Code#THROTTLEDOP} if the server was only too busy
         */
        void onRefusal(Code code);

        /** Returns whether the target sets its watch itself, by a read, for one event. */
        default boolean isOneShot() {
            return false;
        }

        /** Returns whether the target has delivered its first batch. */
        default boolean isInitialDelivered() {
            return false;
        }

        /** Returns whether an event with a smaller revision has not been delivered yet. */
        default boolean hasUndeliveredBefore(long revision) {
            return false;
        }
    }

    /** The watches on the server for one node, and their targets. */
    private static final class Node {

        private final Set<Target> targets = new LinkedHashSet<>();

        /** The number of the connection on which each watch was set last; -1 if the server refused it. */
        private final Map<AddWatchMode, Long> setEpochs = new EnumMap<>(AddWatchMode.class);

        /** Whether the server may have a watch for one event. */
        private boolean armed;
    }

    /** A completion that waits until its targets have delivered their changes. */
    private static final class Held {

        private final Runnable completion;
        private int missing;

        Held(Runnable completion, int missing) {
            this.completion = completion;
            this.missing = missing;
        }

        void oneLess() {
            if (--missing == 0) {
                completion.run();
            }
        }
    }

    private final SessionEventLoop eventLoop;
    private final Watcher watcher;
    private final Dispatcher dispatcher;
    private final Requests requests;
    private final Map<String, Node> nodes = new HashMap<>();
    private final Set<String> removing = new LinkedHashSet<>();
    // The targets that still owe their listener a batch of changes, with the replies that wait for it.
    private final Map<Target, List<Held>> unsettled = new LinkedHashMap<>();

    /** The unsettled targets that have delivered their first batch and may have to deliver another one. */
    private final Set<Target> undelivered = new LinkedHashSet<>();

    /** The targets whose batches no reply may overtake, whichever node it is about. */
    private final Set<Target> preceding = new LinkedHashSet<>();

    public ServerWatches(SessionEventLoop eventLoop, Callbacks callbacks, Dispatcher dispatcher, Requests requests) {
        this.eventLoop = eventLoop;
        this.watcher = callbacks.watcher(this::process);
        this.dispatcher = dispatcher;
        this.requests = requests;
    }

    /** Returns the watcher for all watches of the session. */
    public Watcher watcher() {
        return watcher;
    }

    private void process(WatchedEvent event) {
        String path = event.getPath();
        if (path == null) {
            return;
        }
        long zxid = Libraries.zxid(event);
        switch (event.getType()) {
            case NodeCreated, NodeDataChanged -> route(true, path, zxid);
            case NodeDeleted -> route(false, path, zxid);
            default -> log.trace("Ignored: {}", event);
        }
    }

    private void route(boolean exists, String path, long zxid) {
        @Nullable String at = path;
        while (at != null) {
            Node node = nodes.get(at);
            if (node != null) {
                node.armed &= !at.equals(path);
                for (Target target : new ArrayList<>(node.targets)) {
                    if (target.isRecursive() || at.equals(path)) {
                        target.onEvent(exists, path, zxid);
                    }
                }
            }
            at = PathMapping.parent(at);
        }
    }

    public void register(Target target) {
        nodes.computeIfAbsent(target.path(), ignored -> new Node()).targets.add(target);
    }

    /** Sets the watch that a registered target needs, unless it exists, ahead of the next request. */
    public void install(Target target) {
        Node node = nodes.get(target.path());
        if (node == null || target.isOneShot()) {
            return;
        }
        AddWatchMode mode = mode(target);
        Long epoch = dispatcher.epoch();
        if (mode == AddWatchMode.PERSISTENT && epoch.equals(node.setEpochs.get(AddWatchMode.PERSISTENT_RECURSIVE))) {
            // That one reports the node itself, too. Older servers have one watch for a node, and would replace it.
            return;
        }
        if (epoch.equals(node.setEpochs.put(mode, epoch))) {
            return;
        }
        requests.addWatch(target.path(), watcher, mode, code -> {
            if (code != Code.OK) {
                refused(node, mode, code);
            }
        });
    }

    private static AddWatchMode mode(Target target) {
        return target.isRecursive() ? AddWatchMode.PERSISTENT_RECURSIVE : AddWatchMode.PERSISTENT;
    }

    private static void refused(Node node, AddWatchMode mode, Code code) {
        // ZooKeeper's client may have set the watch again, so it has to be removed in the end.
        node.setEpochs.put(mode, -1L);
        for (Target target : new ArrayList<>(node.targets)) {
            if (!target.isOneShot() && (mode == AddWatchMode.PERSISTENT_RECURSIVE || mode(target) == mode)) {
                target.onRefusal(code);
            }
        }
    }

    /** Records that a read under way sets a watch for one event. */
    public void armed(Target target) {
        Node node = nodes.get(target.path());
        if (node != null) {
            node.armed = true;
        }
    }

    /** Records that a read has set no watch. */
    public void disarmed(Target target) {
        Node node = nodes.get(target.path());
        if (node != null) {
            node.armed = false;
        }
    }

    /** Removes a target, and removes the watch with the last one. */
    public void unregister(Target target) {
        settled(target);
        preceding.remove(target);
        Node node = nodes.get(target.path());
        if (node == null || !node.targets.remove(target) || !node.targets.isEmpty()) {
            return;
        }
        nodes.remove(target.path());
        boolean standing = node.armed || !node.setEpochs.isEmpty();
        if (standing) {
            removing.add(target.path());
            if (dispatcher.isConnected()) {
                remove(target.path());
            }
        }
    }

    private void remove(String path) {
        requests.removeWatches(path, code -> {
            if (code == Code.THROTTLEDOP) {
                eventLoop.schedule(() -> removeAgain(path), Requests.THROTTLED_PAUSE);
            } else {
                removing.remove(path);
            }
        });
    }

    /**
     * Repeats a removal that the server was too busy for, unless the node has new targets, whose watches it would
     * remove.
     */
    private void removeAgain(String path) {
        if (removing.contains(path) && !nodes.containsKey(path) && dispatcher.isConnected()) {
            remove(path);
        }
    }

    /** Removes the watches that could not be removed before. Called before the targets set their watches again. */
    public void reconnected() {
        for (String path : new ArrayList<>(removing)) {
            remove(path);
        }
    }

    /** Records that a target has changes to deliver. */
    public void unsettled(Target target) {
        unsettled.computeIfAbsent(target, ignored -> new ArrayList<>());
        if (target.isInitialDelivered()) {
            undelivered.add(target);
        }
    }

    /** Records that a target has delivered all changes, and runs the completions that waited for it. */
    public void settled(Target target) {
        undelivered.remove(target);
        List<Held> waiting = unsettled.remove(target);
        if (waiting != null) {
            waiting.forEach(Held::oneLess);
        }
    }

    /** Runs all waiting completions, because there will be no more batches. */
    public void end() {
        new ArrayList<>(unsettled.keySet()).forEach(this::settled);
    }

    /** Runs the completion of a read as soon as all batches about its nodes are delivered. */
    public void afterRead(Collection<String> paths, Runnable completion) {
        hold(unsettledAt(paths), completion);
    }

    /**
     * Runs the completion of a commit as soon as all batches about its nodes, and all batches of earlier revisions, are
     * delivered.
     */
    public void afterCommit(Collection<String> paths, long revision, Runnable completion) {
        Set<Target> due = unsettledAt(paths);
        for (Target target : undelivered) {
            if (target.hasUndeliveredBefore(revision)) {
                due.add(target);
            }
        }
        hold(due, completion);
    }

    /** Runs the completion of a snapshot as soon as all batches about its nodes are delivered. */
    public void afterSnapshot(String prefix, Runnable completion) {
        List<Target> due = unsettled.keySet().stream()
                .filter(target -> PathMapping.isAtOrBelow(target.path(), prefix) || covers(target, prefix))
                .toList();
        hold(due, completion);
    }

    private void hold(Collection<Target> due, Runnable completion) {
        if (due.isEmpty()) {
            completion.run();
            return;
        }
        Held held = new Held(completion, due.size());
        for (Target target : due) {
            unsettled.computeIfAbsent(target, ignored -> new ArrayList<>()).add(held);
        }
    }

    /**
     * Returns the unsettled targets that watch one of the nodes. Follows each path, because there may be many targets.
     */
    private Set<Target> unsettledAt(Collection<String> paths) {
        Set<Target> due = new LinkedHashSet<>();
        if (unsettled.isEmpty()) {
            return due;
        }
        preceding.stream().filter(undelivered::contains).forEach(due::add);
        for (String path : paths) {
            for (String at = path; at != null; at = PathMapping.parent(at)) {
                Node node = nodes.get(at);
                if (node != null) {
                    node.targets.stream()
                            .filter(target -> unsettled.containsKey(target) && covers(target, path))
                            .forEach(due::add);
                }
            }
        }
        return due;
    }

    private static boolean covers(Target target, String path) {
        return target.isRecursive() ? PathMapping.isAtOrBelow(path, target.path()) : path.equals(target.path());
    }

    /** Holds each reply back while a target has an event without a batch. */
    public void precedeAllReplies(Target target) {
        preceding.add(target);
    }
}
