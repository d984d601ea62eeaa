package io.quorate.embedded.session;

import io.quorate.embedded.member.HeapBudget;
import io.quorate.embedded.member.Lifecycle;
import io.quorate.embedded.member.Member;
import io.quorate.spi.Ticker;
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
 * Connects the sessions of one process to its members.
 *
 * <p>Callers on any thread submit commands. The ensemble's loop calls {@link #runOnce} to run them and the sessions'
 * timers. That method then hands the results over to the event loop of each session.
 */
public final class FrontEnd {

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
    private long roundNanos;
    private long seenVersion = -1;
    private List<Member> seenMembers = List.of();
    private int nextMember;

    /**
     * Creates a front end without sessions.
     *
     * @param members returns the members that run in this process
     * @param wakeUp wakes the loop
     * @param timers those of the sessions, which {@link #runOnce} runs, with the time of the sessions
     * @param eventLoops creates the event loops of the sessions
     * @param random where passwords and ticket ids come from
     * @param connectionTimeout how long to wait for an ensemble that does not serve
     * @param heap bounds what all sessions together may ask for at a time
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
        this.roundNanos = ticker.nanos();
    }

    /**
     * Returns the time at which the present round of the loop began, in nanoseconds. It saves a reading of the clock
     * for each task.
     */
    public long roundNanos() {
        return roundNanos;
    }

    /** Gives the loop a command. Any thread may call this. */
    public void submit(Runnable command) {
        commands.add(command);
        wakeUp.run();
    }

    /**
     * Gives the ensemble's loop a command of a session. The caller runs it itself if it runs the session's event loop.
     * Any thread may call this.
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
        roundNanos = ticker.nanos();
        handOver();
        for (Runnable command = commands.poll(); command != null; command = commands.poll()) {
            worked = true;
            command.run();
        }
        worked |= timers.run(roundNanos);
        List<Member> running = members.get();
        long version = 0;
        for (Member member : running) {
            version += member.serving().version();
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
        handOver();
        return worked;
    }

    /**
     * From now on a session that is being closed, or opened, does not wait for members that would have to come first:
     * this process leaves its ensemble. Called by any thread.
     */
    public void leave() {
        submit(() -> leaving = true);
    }

    /** Returns whether no member will come that a session could wait for. */
    boolean hasNoMemberToWaitFor() {
        return leaving && members.get().stream().noneMatch(Member::mayServe);
    }

    /** Empties an outbox at the next round of the loop. */
    void handOverSoon(EventLoopOutbox outbox) {
        outboxes.add(outbox);
        wakeUp.run();
    }

    /** Hands the results so far over to the event loops. The ensemble's loop calls this. */
    public void handOver() {
        if (outboxes.size() > 1) {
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
     * Returns a member that serves in the newest epoch and whose state is no older than an index, another one each
     * time.
     *
     * <p>A quorum has promised to hear no leader of an epoch before the newest, so a member that still serves in one,
     * because it was paused or cut off and has not noticed, will never confirm anything again.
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

    /** Returns a member that has halted, if all members in this process have. */
    Optional<Member> haltedMember() {
        List<Member> all = members.get();
        return all.stream().allMatch(member -> member.lifecycle() == Lifecycle.HALTED)
                ? all.stream().findFirst()
                : Optional.empty();
    }

    /**
     * Waits for the end of some sessions and of their event loops. A caller that is on one of the event loops does not
     * wait.
     *
     * @param onFailure called if the sessions do not end in time
     */
    void awaitEnd(CompletableFuture<?> end, List<ClosableEventLoop> ending, Consumer<Exception> onFailure) {
        if (ending.stream().anyMatch(ClosableEventLoop::inEventLoop)) {
            return;
        }
        long limit = connectionTimeout.toMillis() + 1000;
        try {
            end.get(limit, TimeUnit.MILLISECONDS);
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
