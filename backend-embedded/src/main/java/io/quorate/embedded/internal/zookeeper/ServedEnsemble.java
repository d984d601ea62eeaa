package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.member.HeapBudget;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.transport.LoopDriver;
import io.quorate.spi.BackendView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The ZooKeeper port's view of the members in this process, and of the <em>loop</em> that runs them one step at a time.
 * The port reads the state and answers its clients on that loop.
 */
public interface ServedEnsemble {

    /** Returns the ids of the members in this process. */
    List<Integer> ids();

    /**
     * Returns whether a member runs, so that it answers clients although it may not serve. Only the loop calls this.
     */
    boolean isRunning(int id);

    /** Returns a member if it serves. Only the loop calls this. */
    Optional<Member> serving(int id);

    /** Runs a task as soon as a member is not paused: now, unless a test pauses it. Only the loop calls this. */
    void whenAwake(int id, Runnable task);

    /** Returns the time at which the present iteration of the loop began, in nanoseconds. Only the loop calls this. */
    long iterationNanos();

    /** Returns the present time on the clock of {@link #iterationNanos}. Any thread may call this. */
    long nanos();

    /** Returns the recent state of all members, also of those in other processes. */
    BackendView describe();

    /** Returns the division of the heap of this process. */
    HeapBudget heap();

    /** Runs a task on the loop. Any thread may call this. */
    void submit(Runnable task);

    /** Runs a task on the loop after a delay. Only the loop calls this. */
    void runAfter(Duration delay, Runnable task);

    /** Returns the means by which the port's thread runs the ensemble's loop. */
    LoopDriver loopDriver();
}
