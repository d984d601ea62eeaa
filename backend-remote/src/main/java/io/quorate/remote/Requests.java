package io.quorate.remote;

import io.quorate.TooLargeException;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.SessionEventLoop;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one session to ZooKeeper. Confined to the event loop, where the replies arrive in the order of
 * the server.
 *
 * <p>ZooKeeper's client delivers replies and watch events on one thread, in the order in which the server sent them.
 * Each is passed to the event loop as it arrives, which keeps the order. A reply reaches its operation only if the
 * operation is still open and the connection is still the one that carried the request. The loss of a connection is not
 * a reply, because the operation is sent again after the reconnection.
 */
final class Requests {

    /** The time after which a request is repeated if the server was too busy for it. */
    static final Duration THROTTLED_PAUSE = Duration.ofMillis(100);

    /** Receives the data of a node. */
    interface DataReply {

        /** Receives the data and the state; both are void unless the code is {@link Code#OK}. */
        void on(Code code, byte @Nullable [] data, Stat stat);
    }

    private final ZooKeeper zooKeeper;
    private final SessionEventLoop eventLoop;
    private final Dispatcher dispatcher;
    private final RequestLimit limit;
    private final Runnable whenExpired;
    private long replies;

    /**
     * Creates the sender for one ZooKeeper handle.
     *
     * @param whenExpired runs when a server reports that the session has expired
     */
    Requests(
            ZooKeeper zooKeeper,
            SessionEventLoop eventLoop,
            Dispatcher dispatcher,
            Ticker ticker,
            Runnable whenExpired) {
        this.limit = new RequestLimit(zooKeeper, eventLoop, ticker);
        this.zooKeeper = zooKeeper;
        this.eventLoop = eventLoop;
        this.dispatcher = dispatcher;
        this.whenExpired = whenExpired;
    }

    /** Returns the number of replies so far. */
    long replies() {
        return replies;
    }

    /**
     * Commits or reads several operations as one.
     *
     * @param reply receives one result per operation, or no results and the reason why the request as a whole failed
     */
    void multi(PendingOperation op, List<Op> ops, BiConsumer<Code, List<OpResult>> reply) {
        long epoch = dispatcher.epoch();
        int bytes = RequestLimit.size(ops);
        Code admission = limit.admit(bytes);
        if (admission != Code.OK) {
            refuseInOrder(op, admission, code -> reply.accept(code, List.of()));
            return;
        }
        zooKeeper.multi(
                ops,
                (rc, path, context, results) -> {
                    if (rc == Code.CONNECTIONLOSS.intValue()) {
                        eventLoop.post(() -> limit.lost(bytes));
                    }
                    deliver(op, epoch, rc, code -> {
                        boolean perOperation = results != null && !results.isEmpty();
                        reply.accept(perOperation ? Code.OK : code, perOperation ? results : List.of());
                    });
                },
                null);
    }

    /** Sends a small read in the place of a request, so that its refusal arrives in the order of the replies. */
    private void refuseInOrder(PendingOperation op, Code refusal, Consumer<Code> reply) {
        long epoch = dispatcher.epoch();
        zooKeeper.exists(
                "/",
                false,
                (rc, path, context, stat) ->
                        deliver(op, epoch, rc == Code.CONNECTIONLOSS.intValue() ? rc : refusal.intValue(), reply),
                null);
    }

    /** Returns the error for a transaction that was refused with {@link RequestLimit#TOO_LARGE}. */
    TooLargeException tooLarge(List<Op> ops) {
        int bytes = RequestLimit.size(ops);
        return new TooLargeException(
                "bytes in one request (the servers close the connection, and may allow even fewer;"
                        + " set maxRequestBytes below their jute.maxbuffer)",
                Math.min(bytes, limit.refused()) - 1L,
                bytes);
    }

    /** Lists the paths of the session's ephemeral nodes; none unless the code is {@link Code#OK}. */
    void ephemerals(PendingOperation op, BiConsumer<Code, List<String>> reply) {
        long epoch = dispatcher.epoch();
        zooKeeper.getEphemerals(
                (rc, context, paths) ->
                        deliver(op, epoch, rc, code -> reply.accept(code, paths == null ? List.of() : paths)),
                null);
    }

    /**
     * Writes a node, whatever its version.
     *
     * @param reply receives the state of the node; it is void unless the code is {@link Code#OK}
     */
    void setData(PendingOperation op, String path, byte[] data, BiConsumer<Code, Stat> reply) {
        long epoch = dispatcher.epoch();
        zooKeeper.setData(
                path,
                data,
                -1,
                (rc, ignored, context, stat) ->
                        deliver(op, epoch, rc, code -> reply.accept(code, stat == null ? new Stat() : stat)),
                null);
    }

    /** Reads a node and, if it exists, leaves a watch for its next event. */
    void watchedData(PendingOperation op, String path, Watcher watcher, DataReply reply) {
        long epoch = dispatcher.epoch();
        zooKeeper.getData(
                path,
                watcher,
                (rc, ignored, context, data, stat) ->
                        deliver(op, epoch, rc, code -> reply.on(code, data, stat == null ? new Stat() : stat)),
                null);
    }

    void delete(PendingOperation op, String path, Consumer<Code> reply) {
        long epoch = dispatcher.epoch();
        zooKeeper.delete(path, -1, (rc, ignored, context) -> deliver(op, epoch, rc, reply), null);
    }

    void accessList(PendingOperation op, String path, BiConsumer<Code, List<ACL>> reply) {
        long epoch = dispatcher.epoch();
        zooKeeper.getACL(
                path,
                new Stat(),
                (rc, ignored, context, acl, stat) ->
                        deliver(op, epoch, rc, code -> reply.accept(code, acl == null ? List.of() : acl)),
                null);
    }

    void setAccessList(PendingOperation op, String path, List<ACL> acl, Consumer<Code> reply) {
        long epoch = dispatcher.epoch();
        zooKeeper.setACL(path, acl, -1, (rc, ignored, context, stat) -> deliver(op, epoch, rc, reply), null);
    }

    /**
     * Sets a watch, ahead of the next request.
     *
     * @param reply also receives {@link Code#THROTTLEDOP}, because the reads that follow the request then lack their
     *     watch
     */
    void addWatch(String path, Watcher watcher, AddWatchMode mode, Consumer<Code> reply) {
        long epoch = dispatcher.epoch();
        zooKeeper.addWatch(path, watcher, mode, (rc, ignored, context) -> deliver(epoch, rc, reply), null);
    }

    /**
     * Removes all watches of a node.
     *
     * @param reply also receives {@link Code#THROTTLEDOP}
     */
    void removeWatches(String path, Consumer<Code> reply) {
        long epoch = dispatcher.epoch();
        zooKeeper.removeAllWatches(
                path, Watcher.WatcherType.Any, false, (rc, ignored, context) -> deliver(epoch, rc, reply), null);
    }

    /** Makes the server catch up with its leader before it serves the next read. */
    void sync(PendingOperation op, String path) {
        long epoch = dispatcher.epoch();
        zooKeeper.sync(path, (rc, ignored, context) -> deliver(op, epoch, rc, code -> {}), null);
    }

    private void deliver(PendingOperation op, long epoch, int rc, Consumer<Code> reply) {
        deliver(epoch, rc, code -> {
            boolean isVoid = op.done || (op.startsOver() && op.resendEpoch == epoch);
            if (isVoid) {
                return;
            }
            if (code == Code.THROTTLEDOP) {
                resendLater(op);
            } else {
                reply.accept(code);
            }
        });
    }

    private void deliver(long epoch, int rc, Consumer<Code> reply) {
        eventLoop.post(() -> {
            if (dispatcher.epoch() != epoch) {
                return;
            }
            replies++;
            @Nullable Code known = Code.get(rc);
            Code code = known == null ? Code.SYSTEMERROR : known;
            switch (code) {
                // The event of the disconnection follows. The operation is sent again after the reconnection.
                case CONNECTIONLOSS, SESSIONMOVED -> {}
                case SESSIONEXPIRED -> whenExpired.run();
                default -> reply.accept(code);
            }
        });
    }

    /**
     * Sends the operation again after a pause, because the server was too busy for one of its requests and did nothing.
     * Does so once, even if the server refuses several of them.
     */
    void resendLater(PendingOperation op) {
        long epoch = dispatcher.epoch();
        if (op.resendEpoch == epoch) {
            return;
        }
        op.resendEpoch = epoch;
        eventLoop.schedule(
                () -> {
                    if (!op.done && dispatcher.epoch() == epoch) {
                        op.resendEpoch = -1;
                        op.throttled();
                        op.send();
                    }
                },
                THROTTLED_PAUSE);
    }
}
