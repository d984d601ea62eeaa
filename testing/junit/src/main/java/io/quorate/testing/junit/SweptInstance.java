package io.quorate.testing.junit;

import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.recipe.CallInterceptor.BlockingCall;
import io.quorate.recipe.ClientResources;
import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import io.quorate.spi.kit.IsolatedThread;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/**
 * An instance of the application in one run of a test with {@link EveryFault}. It runs the instance's work on its own
 * thread, and reports each {@link Step} to the {@link SweepRun}. If that answers with a fault, it injects the fault.
 *
 * <p>Thread-safe: steps arrive on any thread that runs code of the application.
 */
final class SweptInstance {

    private final SweepRun run;
    private final String name;
    private final Quorate client;
    private final SweptClient calls;
    private final ClientResources resources;
    private final Thread thread;
    private final AtomicBoolean started = new AtomicBoolean();

    /** Counts the steps that are otherwise equal. The keys are steps with the occurrence 0. */
    private final Map<Step, Integer> occurrences = new ConcurrentHashMap<>();

    private final Map<Thread, String> lastActions = new ConcurrentHashMap<>();

    private volatile @Nullable Throwable failure;
    private volatile boolean ended;
    private volatile @Nullable Key queue;
    private volatile CompletableFuture<Boolean> endOfStall = CompletableFuture.completedFuture(true);

    SweptInstance(SweepRun run, String name, Quorate client, Executable work) {
        this.run = run;
        this.name = name;
        this.client = client;
        this.calls = SweptClient.of(client);
        this.resources = client.context().shared(ClientResources.class, ClientResources::withoutThreads);
        this.thread = new IsolatedThread(() -> perform(work), "sweep-" + name);
    }

    String name() {
        return name;
    }

    Quorate client() {
        return client;
    }

    // ---- the work

    /** Begins to record the steps of tasks and listeners, which may also run during the work of another instance. */
    void attach() {
        calls.reportTo(this);
    }

    /** Begins the work, unless it has begun during a stall. */
    void start() {
        if (started.compareAndSet(false, true)) {
            thread.start();
        }
    }

    private void perform(Executable work) {
        try {
            work.execute();
        } catch (Throwable e) {
            if (!run.excuses(name, e)) {
                failure = e;
            }
        } finally {
            ended = true;
        }
    }

    boolean hasEnded() {
        return ended;
    }

    void stop() {
        started.set(true);
        calls.reportTo(null);
        thread.interrupt();
    }

    void addStackTraceTo(Throwable report) {
        if (thread.isAlive()) {
            Throwable position = new IllegalStateException(name + " is here");
            position.setStackTrace(thread.getStackTrace());
            report.addSuppressed(position);
        }
    }

    void verify() {
        if (failure != null) {
            throw new AssertionError(name + " failed, and no fault explains it: " + failure, failure);
        }
    }

    // ---- steps

    /** Returns whether the work is busy before its first step, as when it loads classes. */
    boolean isWarmingUp() {
        return occurrences.isEmpty() && thread.getState() == Thread.State.RUNNABLE;
    }

    /** Returns the queue in which the work has found others ahead, if it has taken no step since. */
    Optional<Key> queue() {
        return Optional.ofNullable(ended ? null : queue);
    }

    void onTicket(Ticket ticket) {
        queue = ticket.ahead().isEmpty() ? null : ticket.queue();
    }

    CompletableFuture<Boolean> endOfStall() {
        return endOfStall;
    }

    /** Returns whether the calling thread runs a task or a part of the work. An event loop must never stall. */
    boolean takesStepsOnThisThread() {
        Session session = client.context().openSession();
        return (isInTask() || (started.get() && !ended))
                && (session == null || !session.eventLoop().inEventLoop());
    }

    private boolean isInTask() {
        return resources.hasCreated(Thread.currentThread())
                || client.context().callbackExecutor().isCurrent();
    }

    /** Returns whether this thread repeats its last read. The number of such repetitions depends on timing. */
    private boolean polls(String read) {
        return read.equals(lastActions.get(Thread.currentThread()));
    }

    <T> T read(String what, BlockingCall<T> call) throws InterruptedException {
        if (polls(what)) {
            return call.proceed();
        }
        pass(Step.Kind.READ, what);
        T result = call.proceed();
        pass(Step.Kind.RESULT, what);
        return result;
    }

    <T extends @Nullable Object> CompletableFuture<T> readAsync(String what, Supplier<CompletableFuture<T>> call) {
        if (!polls(what)) {
            pass(Step.Kind.READ, what);
        }
        return call.get();
    }

    <T> T change(String what, BlockingCall<T> call) throws InterruptedException {
        StepFault.Kind fault = pass(Step.Kind.CHANGE, what);
        if (fault != null && fault.hidesOutcome()) {
            try {
                if (fault == StepFault.Kind.LOST_REPLY) {
                    call.proceed();
                }
            } catch (QuorateException refusal) {
                // That was the reply.
            } finally {
                run.hold(this, fault, endSession());
            }
            throw unknownOutcome(what);
        }
        // A process that resumes can send a change before the loss of its lease interrupts it.
        boolean isInterrupted = fault == StepFault.Kind.STALL && Thread.interrupted();
        try {
            T result = call.proceed();
            pass(Step.Kind.RESULT, what);
            return result;
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    <T extends @Nullable Object> CompletableFuture<T> changeAsync(String what, Supplier<CompletableFuture<T>> call) {
        StepFault.Kind fault = pass(Step.Kind.CHANGE, what);
        if (fault == null || !fault.hidesOutcome()) {
            return call.get();
        }
        CompletableFuture<?> reply =
                fault == StepFault.Kind.LOST_REPLY ? call.get() : CompletableFuture.completedFuture(true);
        CompletableFuture<Void> end = reply.handle((result, refusal) -> true).thenCompose(lost -> endSession());
        run.track(end);
        return end.thenCompose(over -> CompletableFuture.failedFuture(unknownOutcome(what)));
    }

    /** A backend finds out the outcome of a change as long as the session lives, so the session must have ended. */
    private static OutcomeUnknownException unknownOutcome(String what) {
        return new OutcomeUnknownException(
                "the session ended before " + what + " was confirmed; read before retrying", null);
    }

    /**
     * Records a step, and returns its fault, if it has one. This method ends the session and holds the thread. The
     * caller injects an unknown outcome or a failure.
     */
    StepFault.@Nullable Kind pass(Step.Kind kind, String action) {
        queue = null;
        lastActions.put(Thread.currentThread(), action);
        int occurrence = occurrences.merge(new Step(name, kind, action, isInTask(), 0), 1, Integer::sum);
        StepFault.Kind fault =
                run.reach(new Step(name, kind, action, isInTask(), occurrence)).orElse(null);
        if (fault != null) {
            switch (fault) {
                case END_OF_SESSION -> run.hold(this, fault, endSession());
                case STALL -> stall();
                case DELAY, FAILURE -> run.hold(this, fault, CompletableFuture.completedFuture(true));
                case LOST_REQUEST, LOST_REPLY -> {}
            }
        }
        return fault;
    }

    private void stall() {
        endOfStall = new CompletableFuture<>();
        try {
            run.hold(this, StepFault.Kind.STALL, endSession());
        } finally {
            endOfStall.complete(true);
        }
    }

    private CompletableFuture<Void> endSession() {
        return SweptSession.of(client).thenCompose(SweptSession::end);
    }
}
