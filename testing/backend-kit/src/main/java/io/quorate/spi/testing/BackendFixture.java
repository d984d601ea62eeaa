package io.quorate.spi.testing;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.kit.Blocking;
import io.quorate.spi.kit.IsolatedThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/**
 * Connects a backend to the {@link BackendContract}: starts a service, opens clients, waits, and causes faults.
 *
 * <p>A fixture serves one test. The service behind it may be shared, but what lies below {@link #namespace()} belongs
 * to this fixture alone and is empty at first. A fixture implements the faults that it lists in {@link #faults()};
 * tests that need another one are reported as skipped, with the name of what is missing. Confined to the test's thread.
 */
@ForAuthors
public interface BackendFixture extends AutoCloseable {

    /** Creates the fixture of each test in a contract suite. */
    interface Factory {

        /** Returns the fixture of one test, which closes it. */
        BackendFixture newFixture();
    }

    /** Returns the client that most tests use, the same on every call. */
    Backend backend();

    /** Creates another client, with connections and threads of its own. The fixture closes it. */
    Backend newBackend();

    /** Returns the key below which all sessions of the contract live. */
    default Key namespace() {
        return Key.ROOT;
    }

    /**
     * Returns the timeout of the sessions that tests open: as short as this service copes with without expiring healthy
     * sessions, so that tests of expiry take little time.
     */
    Duration sessionTimeout();

    /**
     * Returns the longest time for which one confirmed write may prove that a session lives, counted from the sending
     * of the write. The default is the formula of {@link Session#provenUntilNanos()}; a backend whose confirmations
     * prove less says so.
     */
    default Duration longestProof() {
        Duration timeout = sessionTimeout();
        return timeout.minus(timeout.dividedBy(500)).minus(proofMargin());
    }

    /**
     * Returns how many of 30 synced reads may miss the newest write. Only a service with a known weakness returns more
     * than 0.
     */
    default int lateSyncedReads() {
        return 0;
    }

    /** Returns the margin of every proof: the larger of 50 ms and 2 % of the timeout. */
    default Duration proofMargin() {
        return Duration.ofNanos(
                Math.max(Duration.ofMillis(50).toNanos(), sessionTimeout().toNanos() / 50));
    }

    /** Returns the options with which tests open sessions. */
    default SessionOptions options(String ownerName) {
        return SessionOptions.builder(ownerName)
                .timeout(sessionTimeout())
                .namespace(namespace())
                .build();
    }

    /** Returns the world that the backend runs in, if it does not run in real time. */
    default Optional<VirtualTime> virtualTime() {
        return Optional.empty();
    }

    /**
     * Waits for a future and returns its result: in real time with a limit, or by running the virtual world.
     *
     * @throws RuntimeException the very exception with which the future failed, not wrapped
     * @throws AssertionError if the future does not complete within the limit
     */
    <T extends @Nullable Object> T await(CompletableFuture<T> future);

    /**
     * Returns the result of opening a session or a client of a service that runs. On a busy machine, this may take
     * several attempts.
     */
    default <T> T opened(Supplier<CompletableFuture<T>> opening) {
        for (int attempt = 1; ; attempt++) {
            try {
                return await(opening.get());
            } catch (BackendUnavailableException e) {
                if (attempt == 5) {
                    throw e;
                }
            }
        }
    }

    /**
     * Waits until a condition holds: in real time with a limit, or by running the virtual world.
     *
     * @throws AssertionError naming {@code what}, if it does not come to hold within the limit
     */
    void eventually(BooleanSupplier condition, String what);

    /**
     * Runs the tasks at the same time and waits for all of them: on threads of their own, or in a virtual world one
     * after the other in random order.
     *
     * @throws RuntimeException the first exception of a task
     */
    default void concurrently(List<Runnable> tasks) {
        List<CompletableFuture<@Nullable Void>> ends = new ArrayList<>();
        for (Runnable task : tasks) {
            CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
            ends.add(end);
            Thread thread = new IsolatedThread(
                    () -> {
                        try {
                            task.run();
                            end.complete(null);
                        } catch (Throwable e) {
                            end.completeExceptionally(e);
                        }
                    },
                    "contract-task-" + ends.size());
            thread.start();
        }
        try {
            Blocking.join(CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new)));
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Returns the faults that this fixture can cause. */
    Set<FaultKind> faults();

    /** Skips the running test, and says why, unless this fixture can cause all of these faults. */
    default void require(FaultKind... needed) {
        for (FaultKind fault : needed) {
            Assumptions.assumeTrue(
                    faults().contains(fault), () -> getClass().getSimpleName() + " cannot cause " + fault);
        }
    }

    /**
     * Breaks the session's connection, so that both sides notice, and prevents a new one until {@link #restore}. All
     * other sessions must continue, also those of the same backend.
     */
    default void cut(Session session) {
        throw lacks(FaultKind.CUT);
    }

    /**
     * Stops every byte between the session and the service, in both directions, without closing a connection, until
     * {@link #restore}. Messages in flight may be lost or arrive late. All other sessions must continue, also those of
     * the same backend.
     */
    default void hang(Session session) {
        throw lacks(FaultKind.HANG);
    }

    /** Ends what {@link #cut} or {@link #hang} began; the client may need some time to find out. */
    default void restore(Session session) {
        throw lacks(FaultKind.CUT);
    }

    /** Lets the service expire the session, as if its timeout had passed; returns once that is decided. */
    default void expire(Session session) {
        throw lacks(FaultKind.EXPIRE);
    }

    /**
     * Lets the session's next write (a commit, enqueue or dequeue) take effect at the service and breaks the connection
     * before its reply. The client may reconnect at once.
     */
    default void loseNextReply(Session session) {
        throw lacks(FaultKind.LOSE_REPLY);
    }

    /** Breaks the connection before the session's next write reaches the service. The client may reconnect at once. */
    default void loseNextRequest(Session session) {
        throw lacks(FaultKind.LOSE_REQUEST);
    }

    /** Kills the leader of the ensemble abruptly; the fixture may or may not restart it. */
    default void killLeader() {
        throw lacks(FaultKind.KILL_LEADER);
    }

    /** Stops the whole service abruptly; what was acknowledged stays on its disks. */
    default void stopService() {
        throw lacks(FaultKind.STOP_SERVICE);
    }

    /** Starts the service that {@link #stopService} stopped. Sessions that have not outlived their timeout survive. */
    default void startService() {
        throw lacks(FaultKind.STOP_SERVICE);
    }

    /**
     * Copies all that the service keeps.
     *
     * @return stops the service, puts the copy in place of what it keeps by then, and starts it again
     */
    default Runnable backUp() {
        throw lacks(FaultKind.RESTORE_BACKUP);
    }

    /** Stops the client of the session for a while, as a garbage collection does; other clients continue. */
    default void pause(Session session, Duration duration) {
        throw lacks(FaultKind.PAUSE);
    }

    /**
     * Deletes an entry and all below it, regardless of its owner, with a tool that knows nothing of sessions, as an
     * operator would.
     *
     * @param key relative to {@link #namespace()}
     */
    default void deleteRaw(Key key) {
        throw lacks(FaultKind.DELETE_RAW);
    }

    /** Counts what the service keeps on behalf of clients of this fixture, on the service's side. */
    ServiceState audit();

    /** Returns how many watches the {@link #audit} counts for each {@link Session#watchAbsolute} of a session. */
    default int watchesPerAbsoluteWatch(Session session) {
        return 1;
    }

    /** Returns the names of the live threads that belong to clients of this fixture. */
    Set<String> clientThreads();

    /** Ends all faults, closes all clients, stops what the fixture started. */
    @Override
    void close();

    private UnsupportedOperationException lacks(FaultKind fault) {
        return new UnsupportedOperationException(getClass().getSimpleName() + " cannot cause " + fault
                + "; a test asks require(" + fault + ") before it causes it");
    }
}
