package io.quorate.remote.internal.request;

import static java.util.Objects.requireNonNullElse;

import io.quorate.spi.kit.SessionEventLoop;
import java.util.List;
import java.util.function.Consumer;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Creates all watchers and reply callbacks that one session gives to ZooKeeper's client. Thread-safe.
 *
 * <p>The client only logs an error of a callback, and continues. The session would keep its locks but miss a reply or
 * an event. These callbacks therefore only pass their arguments to the event loop, where a failure ends the session. A
 * failure to pass them on ends it, too.
 */
public final class Callbacks {

    private final SessionEventLoop eventLoop;
    private final Consumer<Throwable> onFailure;
    private volatile @Nullable Throwable failure;

    /**
     * Creates the source of callbacks for one session.
     *
     * @param onFailure runs on the event loop, once or more, if a reply or an event could not be passed to it
     */
    public Callbacks(SessionEventLoop eventLoop, Consumer<Throwable> onFailure) {
        this.eventLoop = eventLoop;
        this.onFailure = onFailure;
    }

    /** Returns a watcher whose handler runs on the event loop. */
    public Watcher watcher(Consumer<WatchedEvent> handler) {
        return event -> pass(handler, event);
    }

    /** Returns the callback for one request of any kind. Its handler runs on the event loop. */
    public Reply reply(Consumer<Reply> handler) {
        return new Reply(handler);
    }

    private <T> void pass(Consumer<T> handler, T value) {
        if (failure == null) {
            try {
                eventLoop.post(() -> handler.accept(value));
            } catch (Throwable e) {
                failure = e;
            }
        }
        // Without memory, this may fail as well. Each later callback then tries again, and none renews a lease.
        Throwable cause = failure;
        if (cause != null) {
            eventLoop.post(() -> onFailure.accept(cause));
        }
    }

    /** The reply to one request. A part that the reply lacks is empty. */
    public final class Reply
            implements AsyncCallback.VoidCallback,
                    AsyncCallback.StatCallback,
                    AsyncCallback.DataCallback,
                    AsyncCallback.ACLCallback,
                    AsyncCallback.MultiCallback,
                    AsyncCallback.EphemeralsCallback {

        private final Consumer<Reply> handler;
        private int rc;
        private byte @Nullable [] data;
        private @Nullable Stat stat;
        private @Nullable List<ACL> acl;
        private @Nullable List<OpResult> results;
        private @Nullable List<String> paths;

        private Reply(Consumer<Reply> handler) {
            this.handler = handler;
        }

        Code code() {
            return Replies.code(rc);
        }

        byte @Nullable [] data() {
            return data;
        }

        Stat stat() {
            return stat == null ? new Stat() : stat;
        }

        List<ACL> acl() {
            return requireNonNullElse(acl, List.of());
        }

        List<OpResult> results() {
            return requireNonNullElse(results, List.of());
        }

        List<String> paths() {
            return requireNonNullElse(paths, List.of());
        }

        @Override
        public void processResult(int rc, String path, Object context) {
            received(rc);
        }

        @Override
        public void processResult(int rc, String path, Object context, Stat stat) {
            this.stat = stat;
            received(rc);
        }

        @Override
        public void processResult(int rc, String path, Object context, byte[] data, Stat stat) {
            this.data = data;
            this.stat = stat;
            received(rc);
        }

        @Override
        public void processResult(int rc, String path, Object context, List<ACL> acl, Stat stat) {
            this.acl = acl;
            received(rc);
        }

        @Override
        public void processResult(int rc, String path, Object context, List<OpResult> results) {
            this.results = results;
            received(rc);
        }

        @Override
        public void processResult(int rc, Object context, List<String> paths) {
            this.paths = paths;
            received(rc);
        }

        /** Returns this callback for a listing, whose method has the same erasure as another one. */
        AsyncCallback.ChildrenCallback forChildren() {
            return (code, path, context, names) -> processResult(code, context, names);
        }

        private void received(int rc) {
            this.rc = rc;
            pass(handler, this);
        }
    }
}
