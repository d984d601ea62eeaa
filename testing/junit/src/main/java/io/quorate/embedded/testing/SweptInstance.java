package io.quorate.embedded.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.Quorate;
import io.quorate.spi.Session;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/**
 * An instance of the application in one run of a test with {@link EveryFault}. It runs the instance's work on its own
 * thread. Meanwhile, it reports each <i>step</i> of its client, such as a request, to the {@link SweepRun}, which may
 * answer with a fault. During a <i>stall</i>, the instance sends nothing, and later instances, its rivals, work.
 *
 * <p>Thread-safe: steps arrive on the threads of the application and on the client's event loop.
 */
final class SweptInstance {

    /**
     * Points to the instance whose work is running on a client, if any. The client and all its sessions share one slot,
     * through which they report their steps.
     */
    static final class Slot {
        volatile @Nullable SweptInstance instance;
    }

    private final SweepRun run;
    private final String name;
    private final Quorate client;
    private final Slot slot;
    private final Thread thread;
    private final AtomicBoolean started = new AtomicBoolean();

    /** Counts the steps with the same kind and action. The keys are steps with the occurrence 0. */
    private final Map<Step, Integer> occurrences = new ConcurrentHashMap<>();

    /** The latest read or commit. The session uses it to name the step at which a blocking call returns. */
    private volatile @Nullable Step lastRequest;

    private volatile @Nullable Throwable failure;
    private volatile boolean ended;
    private volatile boolean isQueued;

    /** Completes after the stall, and after the requests that it has held back. */
    private final AtomicReference<CompletableFuture<?>> backlog =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    SweptInstance(SweepRun run, String name, Quorate client, Executable work) {
        this.run = run;
        this.name = name;
        this.client = client;
        this.slot = slotOf(client);
        this.thread = new Thread(() -> perform(work), "sweep-" + name);
        thread.setDaemon(true);
        sessionOf(client).reportTo(slot);
    }

    private static Slot slotOf(Quorate client) {
        return client.context().shared(Slot.class, context -> new Slot());
    }

    private static SweptSession sessionOf(Quorate client) {
        return client.context()
                .session()
                .join()
                .unwrap(SweptSession.class)
                .orElseThrow(() -> new IllegalArgumentException("a sweep cannot see the requests of this client: take"
                        + " it from the test's parameters or Spring context, or open it on Sweep.backend(backend)"));
    }

    static void mark(Quorate client, String action) {
        SweptInstance instance = slotOf(client).instance;
        if (instance != null) {
            client.context().ensureNotInEventLoop();
            instance.pass(Step.Kind.MARK, action);
        }
    }

    String name() {
        return name;
    }

    boolean uses(Quorate other) {
        return slot == slotOf(other);
    }

    // ---- the work

    /** Begins the work, unless it has begun during a stall. */
    void start() {
        if (started.compareAndSet(false, true)) {
            slot.instance = this;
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
        }
        try {
            awaitEventLoop();
        } finally {
            slot.instance = null;
            ended = true;
        }
    }

    /** A release may be sent after the work has returned. It must be a step in each run. */
    private void awaitEventLoop() {
        Session session = client.context().openSession();
        if (session != null && !run.hangs()) {
            try {
                CompletableFuture<?> idle = CompletableFuture.runAsync(() -> {}, session.eventLoop());
                run.await(() -> idle.isDone() || session.state().isTerminal());
            } catch (RejectedExecutionException e) {
                // The session has just ended, and sends nothing more.
            }
        }
    }

    boolean hasEnded() {
        return ended;
    }

    void stop() {
        started.set(true);
        slot.instance = null;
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

    boolean hasTakenSteps() {
        return !occurrences.isEmpty();
    }

    /** Returns whether the last step has taken a ticket, which is a place in the queue of a lock or another recipe. */
    boolean isQueued() {
        return isQueued;
    }

    void onTicket() {
        isQueued = true;
    }

    private Step next(Step.Kind kind, String action) {
        isQueued = false;
        return new Step(name, kind, action, occurrences.merge(new Step(name, kind, action, 0), 1, Integer::sum));
    }

    /** Records a request, and returns the fault that the session has to inject. Does not block. */
    Optional<StepFault.Kind> request(Step.Kind kind, String action) {
        Step step = next(kind, action);
        // Tickets come and go in the background, so a blocking call may overlap with one only by chance.
        if (kind != Step.Kind.TICKET) {
            lastRequest = step;
        }
        return run.reach(step);
    }

    @Nullable
    Step lastRequest() {
        return lastRequest;
    }

    void track(CompletableFuture<?> injected) {
        run.track(injected);
    }

    /** Records a step on a thread of the application, and holds that thread during a fault. */
    void pass(Step.Kind kind, String action) {
        run.reach(next(kind, action)).ifPresent(fault -> hold(fault, holdRequests(fault)));
    }

    /** Injects a stall or a delay before a request, whose thread must not block. */
    void stallInBackground(StepFault.Kind fault) {
        CompletableFuture<Boolean> over = holdRequests(fault);
        Thread stall = new Thread(
                () -> {
                    try {
                        hold(fault, over);
                    } catch (AssertionError hangs) {
                        // The thread of the test reports the timeout of the run.
                    }
                },
                "sweep-stall");
        stall.setDaemon(true);
        stall.start();
    }

    private void hold(StepFault.Kind fault, CompletableFuture<Boolean> over) {
        try {
            run.hold(
                    this,
                    fault,
                    fault == StepFault.Kind.DELAY
                            ? CompletableFuture.completedFuture(null)
                            : sessionOf(client).end());
        } finally {
            over.complete(true);
        }
    }

    /**
     * Holds back further requests during a stall or a delay, until the caller completes the returned future. A paused
     * process sends nothing: a leader latch, for one, must not join again before its rival.
     */
    private CompletableFuture<Boolean> holdRequests(StepFault.Kind fault) {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        if (fault.letsRivalsPass()) {
            backlog.set(over);
        }
        return over;
    }

    /** Sends a request now, or after the stall and the requests before it. */
    <T> CompletableFuture<T> afterStall(Supplier<CompletableFuture<T>> request) {
        if (requireNonNull(backlog.get()).isDone()) {
            return request.get();
        }
        CompletableFuture<Boolean> sent = new CompletableFuture<>();
        CompletableFuture<T> result = new CompletableFuture<>();
        requireNonNull(backlog.getAndSet(sent))
                .thenRun(() -> {
                    if (!result.isDone()) {
                        forward(request.get(), result);
                    }
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    }
                    sent.complete(true);
                });
        return result;
    }

    /** A session releases a ticket whose request is cancelled, so the cancellation must reach it. */
    private static <T> void forward(CompletableFuture<T> reply, CompletableFuture<T> result) {
        result.whenComplete((value, failure) -> reply.cancel(false));
        reply.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }
}
