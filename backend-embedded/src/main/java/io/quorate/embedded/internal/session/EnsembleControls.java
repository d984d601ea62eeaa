package io.quorate.embedded.internal.session;

import io.quorate.embedded.internal.member.Member;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The controls that the test kit has over an ensemble, such as pausing a member. <i>The loop</i> is the ensemble's
 * loop, which runs all members and sessions of the process. Thread-safe, unless a method says otherwise.
 */
public interface EnsembleControls {

    /** Runs a task on the loop, and returns its result. */
    <T> T onLoop(Supplier<T> task);

    /** Runs a task on the loop once a delay has passed. Called on the loop. */
    void after(Duration delay, Runnable task);

    /** Returns the members that run. */
    List<Member> members();

    /**
     * Pauses a member, as if its process got no time, or resumes it. The sessions of a paused member move to other
     * members.
     */
    void setPaused(int member, boolean paused);

    /** Returns whether a member is not paused. Called on the loop. */
    boolean isRunning(int member);

    /** Returns a new client. */
    EmbeddedBackend newClient();

    /** Returns the open sessions of all clients. Called on the loop. */
    List<ClientSession> sessions();

    /**
     * Interferes with the messages of a client of the {@linkplain io.quorate.embedded.ZooKeeperPort ZooKeeper port}:
     * whether it can connect, and get replies to writes.
     *
     * @param session the session of the client
     * @param interference {@code null} for none any more
     */
    void interfere(long session, @Nullable Interference interference);

    /**
     * Delays what a client of the ZooKeeper port sends.
     *
     * @param session the session of the client
     * @param change is added to the present delay; negative to shorten it
     */
    void delay(long session, Duration change);
}
