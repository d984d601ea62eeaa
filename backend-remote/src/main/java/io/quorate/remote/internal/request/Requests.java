package io.quorate.remote.internal.request;

import io.quorate.TooLargeException;
import io.quorate.remote.internal.request.Callbacks.Reply;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.SessionEventLoop;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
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
public final class Requests {

    /** The time after which a request is repeated if the server was too busy for it. */
    static final Duration THROTTLED_PAUSE = Duration.ofMillis(100);

    /** The largest number of bytes that an operation takes in a request besides its path and data. */
    private static final int OVERHEAD = 96;

    /** Receives the data of a node. */
    public interface DataReply {

        /** Receives the data and the state; both are void unless the code is {@link Code#OK}. */
        void on(Code code, byte @Nullable [] data, Stat stat);
    }

    private final ZooKeeper zooKeeper;
    private final SessionEventLoop eventLoop;
    private final Callbacks callbacks;
    private final Dispatcher dispatcher;
    private final RequestLimit limit;
    private final Runnable whenExpired;
    private long replies;

    /**
     * Creates the sender for one ZooKeeper handle.
     *
     * @param whenExpired runs when a server reports that the session has expired
     */
    public Requests(
            ZooKeeper zooKeeper,
            SessionEventLoop eventLoop,
            Callbacks callbacks,
            Dispatcher dispatcher,
            Ticker ticker,
            Runnable whenExpired) {
        this.limit = new RequestLimit(zooKeeper, callbacks, ticker);
        this.zooKeeper = zooKeeper;
        this.eventLoop = eventLoop;
        this.callbacks = callbacks;
        this.dispatcher = dispatcher;
        this.whenExpired = whenExpired;
    }

    /** Returns an upper bound for the bytes that one operation takes in a request. */
    public static long size(String path, int dataBytes) {
        return (long) OVERHEAD + path.getBytes(StandardCharsets.UTF_8).length + dataBytes;
    }

    /** Returns the number of replies so far. */
    public long replies() {
        return replies;
    }

    /**
     * Commits or reads several operations as one.
     *
     * @param reply receives one result per operation, or no results and the reason why the request as a whole failed
     */
    public void multi(PendingOperation op, List<Op> ops, BiConsumer<Code, List<OpResult>> reply) {
        multi(op, ops, reply, () -> {});
    }

    /** Also runs an action when the request is no longer in flight, even if its reply is void or lost. */
    void multi(PendingOperation op, List<Op> ops, BiConsumer<Code, List<OpResult>> reply, Runnable afterwards) {
        long epoch = dispatcher.epoch();
        int bytes = RequestLimit.size(ops);
        Code admission = limit.admit(bytes);
        if (admission != Code.OK) {
            refuseInOrder(op, admission, code -> reply.accept(code, List.of()), afterwards);
            return;
        }
        Consumer<Reply> handler = answer -> {
            if (answer.code() == Code.CONNECTIONLOSS) {
                limit.lost(bytes);
            }
            List<OpResult> results = answer.results();
            deliver(op, epoch, answer.code(), code -> reply.accept(results.isEmpty() ? code : Code.OK, results));
            afterwards.run();
        };
        zooKeeper.multi(ops, callbacks.reply(handler), null);
    }

    /** Sends a small read in the place of a request, so that its refusal arrives in the order of the replies. */
    private void refuseInOrder(PendingOperation op, Code refusal, Consumer<Code> reply, Runnable afterwards) {
        long epoch = dispatcher.epoch();
        Consumer<Reply> handler = answer -> {
            deliver(op, epoch, answer.code() == Code.CONNECTIONLOSS ? answer.code() : refusal, reply);
            afterwards.run();
        };
        zooKeeper.exists("/", false, callbacks.reply(handler), null);
    }

    /**
     * Sends a small read, and runs the action if it fails with its connection or with an attempt to connect. Each reply
     * after the action comes over a connection that began after this call.
     */
    void whenConnectionFails(Runnable action) {
        Consumer<Reply> handler = answer -> {
            if (answer.code() == Code.CONNECTIONLOSS) {
                action.run();
            }
        };
        zooKeeper.exists("/", false, callbacks.reply(handler), null);
    }

    /** Returns the error for a transaction that was refused with {@link RequestLimit#TOO_LARGE}. */
    public TooLargeException tooLarge(List<Op> ops) {
        int bytes = RequestLimit.size(ops);
        return new TooLargeException(
                "bytes in one request (the servers close the connection, and may allow even fewer;"
                        + " set maxRequestBytes below their jute.maxbuffer)",
                Math.min(bytes, limit.refused()) - 1L,
                bytes);
    }

    /** Lists the paths of the session's ephemeral nodes; none unless the code is {@link Code#OK}. */
    void ephemerals(PendingOperation op, BiConsumer<Code, List<String>> reply) {
        zooKeeper.getEphemerals(callback(op, answer -> reply.accept(answer.code(), answer.paths())), null);
    }

    /**
     * Writes a node, whatever its version.
     *
     * @param reply receives the state of the node; it is void unless the code is {@link Code#OK}
     */
    void setData(PendingOperation op, String path, byte[] data, BiConsumer<Code, Stat> reply) {
        zooKeeper.setData(path, data, -1, callback(op, answer -> reply.accept(answer.code(), answer.stat())), null);
    }

    /**
     * Lists a node outside of a multi request. The port of an embedded quorum allows a larger reply for this.
     *
     * @param reply receives the same as from {@link #multi}
     */
    public void children(PendingOperation op, String path, BiConsumer<Code, List<OpResult>> reply) {
        Consumer<Reply> handler = answer -> {
            switch (answer.code()) {
                case OK -> reply.accept(Code.OK, List.of(new OpResult.GetChildrenResult(answer.paths())));
                case NONODE -> reply.accept(Code.OK, List.of(new OpResult.ErrorResult(Code.NONODE.intValue())));
                default -> reply.accept(answer.code(), List.of());
            }
        };
        zooKeeper.getChildren(path, false, callback(op, handler).forChildren(), null);
    }

    /** Reads the number of a node's children; 0 if the node is missing or the server refuses. */
    public void countChildren(PendingOperation op, String path, IntConsumer reply) {
        zooKeeper.exists(
                path,
                false,
                callback(
                        op,
                        answer -> reply.accept(
                                answer.code() == Code.OK ? answer.stat().getNumChildren() : 0)),
                null);
    }

    /** Reads a node and, if it exists, leaves a watch for its next event. */
    public void watchedData(PendingOperation op, String path, Watcher watcher, DataReply reply) {
        zooKeeper.getData(
                path, watcher, callback(op, answer -> reply.on(answer.code(), answer.data(), answer.stat())), null);
    }

    public void delete(PendingOperation op, String path, Consumer<Code> reply) {
        zooKeeper.delete(path, -1, callback(op, answer -> reply.accept(answer.code())), null);
    }

    public void accessList(PendingOperation op, String path, BiConsumer<Code, List<ACL>> reply) {
        zooKeeper.getACL(path, new Stat(), callback(op, answer -> reply.accept(answer.code(), answer.acl())), null);
    }

    public void setAccessList(PendingOperation op, String path, List<ACL> acl, Consumer<Code> reply) {
        zooKeeper.setACL(path, acl, -1, callback(op, answer -> reply.accept(answer.code())), null);
    }

    /**
     * Sets a watch, ahead of the next request.
     *
     * @param reply also receives {@link Code#THROTTLEDOP}, because the reads that follow the request then lack their
     *     watch
     */
    void addWatch(String path, Watcher watcher, AddWatchMode mode, Consumer<Code> reply) {
        zooKeeper.addWatch(path, watcher, mode, callback(reply), null);
    }

    /**
     * Removes all watches of a node.
     *
     * @param reply also receives {@link Code#THROTTLEDOP}
     */
    void removeWatches(String path, Consumer<Code> reply) {
        zooKeeper.removeAllWatches(path, Watcher.WatcherType.Any, false, callback(reply), null);
    }

    /** Makes the server catch up with its leader before it serves the next read. */
    public void sync(PendingOperation op, String path) {
        zooKeeper.sync(path, callback(op, answer -> {}), null);
    }

    private Reply callback(PendingOperation op, Consumer<Reply> handler) {
        long epoch = dispatcher.epoch();
        return callbacks.reply(answer -> deliver(op, epoch, answer.code(), code -> handler.accept(answer)));
    }

    private Reply callback(Consumer<Code> handler) {
        long epoch = dispatcher.epoch();
        return callbacks.reply(answer -> deliver(epoch, answer.code(), handler));
    }

    private void deliver(PendingOperation op, long epoch, Code received, Consumer<Code> reply) {
        deliver(epoch, received, code -> {
            if (op.ignoresReplies(epoch)) {
                return;
            }
            if (code == Code.THROTTLEDOP) {
                resendLater(op);
            } else {
                reply.accept(code);
            }
        });
    }

    private void deliver(long epoch, Code code, Consumer<Code> reply) {
        if (dispatcher.epoch() != epoch) {
            return;
        }
        replies++;
        switch (code) {
            // The event of the disconnection follows. The operation is sent again after the reconnection.
            case CONNECTIONLOSS, SESSIONMOVED -> {}
            case SESSIONEXPIRED -> whenExpired.run();
            default -> reply.accept(code);
        }
    }

    /**
     * Sends the operation again after a pause, because the server was too busy for one of its requests and did nothing.
     * Does so once, even if the server refuses several of them.
     */
    public void resendLater(PendingOperation op) {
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
