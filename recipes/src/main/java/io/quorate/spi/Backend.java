package io.quorate.spi;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.SessionId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The service that stores the shared state of the recipes, such as PostgreSQL or ZooKeeper.
 *
 * <p>Usually, {@link io.quorate.Quorate#open(String)} creates and closes the backend for you. If you create a backend
 * yourself, close it after its clients:
 *
 * <pre>{@code
 * try (Backend backend = Backends.create("postgresql://app@localhost/shop");
 *         Quorate quorate = Quorate.open(backend)) {
 *     runApplication(quorate);
 * }
 * }</pre>
 *
 * <p>Creating a backend, passing it to a client and closing it are part of the stable API. The other methods are
 * {@linkplain ForAuthors for authors of backends}, and may change in a minor release.
 *
 * <p>Implementations are thread-safe. A backend starts its threads and connections when the first session is
 * {@linkplain #open(SessionOptions) opened}, and ends them in {@link #close()}. Only the backend of a {@code member:}
 * URI starts earlier: it runs a quorum member from the moment you create it, because the other members need that member
 * for their majority.
 *
 * <p>If you implement a backend, also let its threads end soon after the last session has ended, even without
 * {@code close()}. Quorate's contract tests for the recipes expect that.
 */
public interface Backend extends AutoCloseable {

    /**
     * Opens a session.
     *
     * <p>The future completes on the new session's event loop once the backend has accepted the session, or with
     * {@link BackendUnavailableException} when it could not be reached within the connection timeout of the backend,
     * {@link BackendUnavailableException.Reason#NO_QUORUM} when it was reached but cannot serve,
     * {@link AccessDeniedException} when it refused the credentials. Cancelling the future abandons the attempt; a
     * session that is accepted nevertheless is closed.
     *
     * @throws IllegalArgumentException if the session timeout lies outside of {@link #capabilities()}
     * @throws IllegalStateException if this backend is closed
     */
    @ForAuthors
    CompletableFuture<Session> open(SessionOptions options);

    /**
     * Waits until a member that this backend has started is part of a quorum. A client calls this in its blocking
     * {@code open}, before it asks for its first session. The default returns at once, which suits each backend whose
     * servers start without this process.
     *
     * @throws BackendUnavailableException if there is no quorum within the backend's limit, or the member has halted
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    @ForAuthors
    default void awaitQuorum() throws InterruptedException {}

    /** Returns the limits and properties of this backend; a constant that needs no connection. */
    @ForAuthors
    Capabilities capabilities();

    /**
     * Returns a string that tells this service from others, such as its hosts and its database. It needs no connection,
     * contains no secret, and stays the same when the process restarts. A last good file stores it, so that the file of
     * a staging system is refused in production. The default is empty, which tells nothing apart.
     */
    @ForAuthors
    default String address() {
        return "";
    }

    /**
     * Describes the service for health checks and display: members, roles, leader, latency.
     *
     * <p>The answer may be out of date when it arrives. It never fails because the service is down; an unreachable
     * member is listed as such.
     */
    @ForAuthors
    CompletableFuture<BackendView> describe();

    /**
     * Returns the open sessions of all clients that the backend knows, for display and without their entries. A backend
     * that does not know them, or cannot reach its servers at the moment, returns none.
     * {@link io.quorate.Admin#sessions()} adds the sessions that own entries.
     */
    @ForAuthors
    default CompletableFuture<List<OpenSession>> sessions() {
        return CompletableFuture.completedFuture(List.of());
    }

    /**
     * Returns the open sessions that have missed their timeout by the server's clock. They exist on a backend whose
     * clients end each other's sessions, because a client must first measure that timeout itself. The answer tells a
     * tool whether it is worth staying connected. Never end a session because of it, since the clock may have jumped.
     * The default returns none.
     */
    @ForAuthors
    default CompletableFuture<Set<SessionId>> overdueSessions() {
        return CompletableFuture.completedFuture(Set.of());
    }

    /**
     * Returns whether this backend supports {@link #endSession}, so that a tool offers it only where it works. The
     * default returns false. Override both methods together.
     */
    @ForAuthors
    default boolean canEndSessions() {
        return false;
    }

    /**
     * Ends the session of any client, as if it had been silent for its timeout. Does nothing if it has ended. Backends
     * need not support this.
     *
     * @return completes once the entries of the session are gone; fails with {@link UnsupportedOperationException} if
     *     only its own client can end a session
     */
    @ForAuthors
    default CompletableFuture<Void> endSession(SessionId session) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException(
                "this backend lets only its own client end a session: stop that process, "
                        + "or evict it from the locks and elections that it uses"));
    }

    /**
     * Closes every open session, stops the threads of this backend, and waits for them to end. You can call this method
     * more than once and from any thread, even from a callback. If you call it from one of the backend's own event-loop
     * threads, it does not wait for that thread to end.
     *
     * <p>On PostgreSQL, this method does not wait for an {@link #open} that is still connecting. That call fails, and
     * its threads end, when its attempt to connect is over.
     */
    @Override
    void close();
}
