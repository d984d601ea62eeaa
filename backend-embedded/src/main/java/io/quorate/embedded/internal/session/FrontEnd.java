package io.quorate.embedded.internal.session;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.internal.member.HeapBudget;
import io.quorate.embedded.internal.member.Lifecycle;
import io.quorate.embedded.internal.member.Member;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.Blocking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Connects the sessions of one process to the ensemble members that run in that process.
 *
 * <p>All work happens on the <i>ensemble's loop</i>. That is not a fixed thread: any thread that holds the loop's lock
 * runs it, and that lock is the only mutual exclusion here. In each iteration the lock holder calls {@link #runOnce},
 * which runs the submitted commands and the due timers. The members run after it. Results collect in one outbox per
 * session until they are handed over to that session's <i>event loop</i>, which calls the user's code.
 *
 * <p>Any thread may call {@code submit}, {@link #leave} and {@link #awaitEnd}. All other methods and all mutable
 * fields, except the queue of commands, are confined to the ensemble's loop.
 */
public final class FrontEnd {

    /** How long a session that is opening or reconnecting waits before it looks for a serving member again. */
    static final Duration RETRY_DELAY = Duration.ofMillis(5);

    final ClosableEventLoop.Factory eventLoops;
    final Ticker ticker;
    final RandomGenerator random;
    final Duration connectionTimeout;
    final AdmissionControl admission;

    /** The open sessions. Confined to the ensemble's loop. */
    final Set<ClientSession> sessions = new LinkedHashSet<>();

    private final Supplier<List<Member>> members;
    private final Runnable wakeUp;
    private final Timers timers;
    private final ConcurrentLinkedQueue<Runnable> commands = new ConcurrentLinkedQueue<>();
    private final List<EventLoopOutbox> outboxes = new ArrayList<>();
    private boolean leaving;

    /** Whether only a new process can replace a member that has halted. */
    boolean isHaltFinal;

    private long iterationNanos;
    // The members and the sum of their versions in the last iteration. A member's version grows whenever it begins or
    // ceases to serve, and then each session checks whether it needs another member.
    private long seenVersion = -1;
    private List<Member> seenMembers = List.of();
    private int nextMember;

    /**
     * Creates a front end without sessions.
     *
     * @param members returns the members that run in this process
     * @param wakeUp wakes the loop
     * @param timers the timers that {@link #runOnce} runs; their ticker is also the clock for the sessions' deadlines
     * @param eventLoops creates the event loops of the sessions
     * @param random draws ticket ids, and the passwords by which the leader recognizes a repeated request for a session
     * @param connectionTimeout how long to wait for an ensemble that does not serve
     * @param heap limits the bytes in flight and the watches of all sessions together
     */
    public FrontEnd(
            Supplier<List<Member>> members,
            Runnable wakeUp,
            Timers timers,
            ClosableEventLoop.Factory eventLoops,
            RandomGenerator random,
            Duration connectionTimeout,
            HeapBudget heap) {
        this.members = members;
        this.admission = new AdmissionControl(heap);
        this.wakeUp = wakeUp;
        this.timers = timers;
        this.ticker = timers.ticker;
        this.eventLoops = eventLoops;
        this.random = random;
        this.connectionTimeout = connectionTimeout;
        this.iterationNanos = ticker.nanos();
    }

    /** Returns when the present iteration began, on the ticker. It saves a reading of the clock for each task. */
    public long iterationNanos() {
        return iterationNanos;
    }

    /** Gives the loop a command. Any thread may call this. */
    public void submit(Runnable command) {
        commands.add(command);
        wakeUp.run();
    }

    /**
     * Queues a command like {@link #submit(Runnable)}, but wakes no thread if the caller runs or waits for the
     * session's event loop. Such a caller next tries to take the loop's lock and run an iteration itself. If the lock
     * is taken, its holder runs the command.
     */
    void submit(ClosableEventLoop eventLoop, Runnable command) {
        commands.add(command);
        if (!eventLoop.willHelp()) {
            wakeUp.run();
        }
    }

    /** Does all waiting work; returns whether there was any. */
    public boolean runOnce() {
        boolean worked = false;
        iterationNanos = ticker.nanos();
        // The members produced these results after the last call. They need not wait for the commands below.
        handOver();
        for (Runnable command = commands.poll(); command != null; command = commands.poll()) {
            worked = true;
            command.run();
        }
        worked |= timers.run(iterationNanos);
        List<Member> running = members.get();
        long version = 0;
        for (Member member : running) {
            version += member.sessionService().version();
        }
        // The version of each member only grows, but one that was started again begins at 0.
        if (version != seenVersion || !running.equals(seenMembers)) {
            seenVersion = version;
            seenMembers = running;
            worked = true;
            List.copyOf(sessions).forEach(session -> session.core.reconsider());
        }
        if (hasNoMemberToWaitFor()) {
            List.copyOf(sessions).forEach(session -> session.core.endIfClosing());
        }
        // The commands and timers of this iteration may have produced more results.
        handOver();
        return worked;
    }

    /**
     * Announces that this process is shutting down. If its members then reach no quorum, sessions that are opening or
     * closing give up at once, instead of waiting for the connection timeout.
     */
    public void leave() {
        submit(() -> leaving = true);
    }

    /** Announces that this process never restarts a member that has halted. Any thread may call this. */
    public void makeHaltFinal() {
        submit(() -> isHaltFinal = true);
    }

    /** Returns whether this process is shutting down, and none of its members reaches a quorum. */
    boolean hasNoMemberToWaitFor() {
        return leaving && members.get().stream().noneMatch(Member::mayServe);
    }

    /** Empties an outbox at the next iteration of the loop. */
    void handOverSoon(EventLoopOutbox outbox) {
        outboxes.add(outbox);
        wakeUp.run();
    }

    /** Passes the content of the outboxes to their event loops. */
    public void handOver() {
        if (outboxes.size() > 1) {
            // The event loops share a pool of threads. This wakes the pool once, and not once for each outbox.
            eventLoops.offerTogether(() -> outboxes.forEach(EventLoopOutbox::handOver));
        } else {
            outboxes.forEach(EventLoopOutbox::handOver);
        }
        outboxes.clear();
    }

    /** Returns in how many nanoseconds from now a timer is due, {@link Long#MAX_VALUE} if there is none. */
    public long nanosToTimer(long nowNanos) {
        return timers.nanosToFirst(nowNanos);
    }

    /** Runs a task on the loop after a delay. The ensemble's loop calls this. */
    public void after(Duration delay, Runnable task) {
        timers.schedule(Runnable::run, task, delay);
    }

    /** Returns the sessions that are open. */
    public List<ClientSession> sessions() {
        return List.copyOf(sessions);
    }

    /**
     * Returns a member that serves in the newest epoch (term of a leader) and has applied {@code index}, or
     * {@code null} if there is none. It chooses round-robin, to spread the sessions.
     *
     * <p>A member that was paused or cut off may still serve in an older epoch. A quorum has promised to ignore that
     * epoch's leader, so this member could never confirm a request.
     */
    @Nullable
    Member servingMember(long index) {
        List<Member> running = members.get();
        long newest = newestEpoch();
        for (int i = 0; i < running.size(); i++) {
            Member member = running.get((nextMember + i) % running.size());
            if (member.isServing() && member.epoch() == newest && member.applied() >= index) {
                nextMember = (nextMember + i + 1) % running.size();
                return member;
            }
        }
        return null;
    }

    /** Returns the newest epoch in which any member serves, 0 if none does. */
    long newestEpoch() {
        long newest = 0;
        for (Member member : members.get()) {
            if (member.isServing()) {
                newest = Math.max(newest, member.epoch());
            }
        }
        return newest;
    }

    boolean isAnyAlive() {
        return members.get().stream().anyMatch(member -> member.lifecycle() == Lifecycle.RUNNING);
    }

    /** Returns the exception for callers, if all members in this process have halted. */
    Optional<BackendUnavailableException> haltFailure() {
        List<Member> all = members.get();
        return all.stream().allMatch(member -> member.lifecycle() == Lifecycle.HALTED)
                ? all.stream().findFirst().map(FrontEnd::halted)
                : Optional.empty();
    }

    private static BackendUnavailableException halted(Member member) {
        return new BackendUnavailableException(
                "member " + member.id() + " has halted: " + member.failure()
                        + "; remove that cause, and restart the process",
                member.failure());
    }

    /**
     * Waits for {@code end}, which completes when some sessions have ended, and then for each of their event loops. A
     * caller on one of these event loops does not wait, because it would block the end itself.
     *
     * <p>Each wait has its own time limit. If an event loop exceeds it, this method continues silently, and the event
     * loop ends when its tasks do. An interrupt ends all waiting, and is kept.
     *
     * @param onFailure called if {@code end} fails or is late
     */
    void awaitEnd(CompletableFuture<?> end, List<ClosableEventLoop> ending, Consumer<Exception> onFailure) {
        if (ending.stream().anyMatch(ClosableEventLoop::inEventLoop)) {
            return;
        }
        // A closing session gives up on the members after the connection timeout. The margin lets that happen first.
        long limit = connectionTimeout.toMillis() + 1000;
        try {
            Blocking.get(end, limit, TimeUnit.MILLISECONDS);
            for (ClosableEventLoop eventLoop : ending) {
                eventLoop.join(limit);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            onFailure.accept(e);
        }
    }
}
