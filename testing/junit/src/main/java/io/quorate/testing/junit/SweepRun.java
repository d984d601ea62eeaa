package io.quorate.testing.junit;

import io.quorate.Quorate;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.Blocking;
import io.quorate.testing.junit.StepFault.Recording;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/**
 * One run of a test with {@link EveryFault}. It runs the work of the application's instances one after the other,
 * records their <i>steps</i>, such as calls of Quorate, and checks that the planned fault took place at its step. The
 * <i>rivals</i> of an instance are those that follow it. They start early if the fault stalls that instance.
 *
 * <p>The test's thread calls {@link #add}, then {@link #execute} once, and then reads the results.
 */
final class SweepRun {

    /** A rival that takes no step for this time probably waits for the instance with the fault. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The shorter limit for a rival that is queued for a lock, which the delayed instance may still hold. */
    private static final long QUEUED_SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final int MAX_STEPS = 10_000;

    private final int first;
    private final @Nullable StepFault fault;
    private final Duration timeout;
    private final Ticker ticker = Ticker.system();
    private final List<SweptInstance> instances = new CopyOnWriteArrayList<>();
    private final List<Step> steps = new CopyOnWriteArrayList<>();
    private final Queue<String> log = new ConcurrentLinkedQueue<>();

    /** Completes when the fault is over, and fails if it could not be injected. */
    private final CompletableFuture<?> injection = new CompletableFuture<>();

    private volatile long begunNanos;
    private volatile long lastStepNanos;
    private volatile boolean begun;

    /** Whether an instance has reached the step of the planned fault. */
    private volatile boolean reached;

    /** Whether the instance with the fault stands still while its rivals work. */
    private volatile boolean isStalling;

    private volatile boolean hangs;

    /** Whether {@link #execute} has run and passed all its checks. */
    private boolean complete;

    /** Creates a run in which the instance with the index {@code first} goes first. */
    SweepRun(int first, @Nullable StepFault fault, Duration timeout) {
        this.first = first;
        this.fault = fault;
        this.timeout = timeout;
    }

    void add(String name, Quorate client, Executable work) {
        if (begun) {
            throw new IllegalStateException("add all instances before run()");
        }
        if (instances.stream()
                .anyMatch(other -> other.name().equals(name) || other.client().equals(client))) {
            throw new IllegalArgumentException("each instance needs its own name and its own client");
        }
        instances.add(new SweptInstance(this, name, client, work));
    }

    void execute() {
        if (begun || instances.size() < 2) {
            throw new IllegalStateException("call run() once, after adding at least two instances: each needs a rival");
        }
        begunNanos = ticker.awakeNanos();
        begun = true;
        Collections.rotate(instances, -first);
        try {
            awaitBackgroundWork();
            instances.forEach(SweptInstance::attach);
            for (SweptInstance instance : instances) {
                instance.start();
                await(instance::hasEnded);
                awaitBackgroundWork();
            }
            if (reached && !injection.isDone()) {
                await(injection::isDone);
                awaitBackgroundWork();
            }
        } catch (AssertionError e) {
            instances.forEach(instance -> instance.addStackTraceTo(e));
            throw e;
        } finally {
            instances.forEach(SweptInstance::stop);
        }
        verify();
        complete = true;
    }

    /** Lets each instance that does not stall reconnect, and learn what the others have done. */
    private void awaitBackgroundWork() {
        for (SweptInstance instance : instances) {
            CompletableFuture<?> session = instance.client().context().session();
            await(() -> session.isDone() || !instance.endOfStall().isDone());
        }
        BackgroundWork.await(instances.stream()
                .filter(instance -> instance.endOfStall().isDone())
                .map(SweptInstance::client)
                .toList());
    }

    private void verify() {
        if (injection.isCompletedExceptionally()) {
            throw new AssertionError(
                    "the fault could not be injected", Blocking.join(injection.handle((result, failure) -> failure)));
        }
        instances.forEach(SweptInstance::verify);
        if (steps.size() >= MAX_STEPS) {
            throw new AssertionError("this run has " + MAX_STEPS + " steps or more: shorten the test");
        }
        if (steps.isEmpty()) {
            throw new AssertionError("no instance took a step: a sweep sees only the calls that wait for Quorate's"
                    + " backend, so wrap your own resources with Sweep.marked");
        }
        if (fault == null) {
            return;
        }
        if (!reached && !fault.step().isInTask()) {
            throw differs("did not reach", fault.step());
        }
        for (Step step : steps.subList(0, Math.max(0, steps.indexOf(fault.step())))) {
            if (!step.isInTask() && !fault.recording().steps().contains(step)) {
                throw differs("has the new step", step);
            }
        }
    }

    private static AssertionError differs(String how, Step step) {
        return new AssertionError("the steps of this test do not repeat: this run " + how + " \"" + step
                + "\"; begin each run with the same data and the same leader, and avoid random names and timers");
    }

    // ---- calls of the instances, on any thread

    /** Records a step, and returns the fault that the caller has to inject there. */
    Optional<StepFault.Kind> reach(Step step) {
        lastStepNanos = ticker.awakeNanos();
        if (steps.size() < MAX_STEPS) {
            steps.add(step);
            log.add(step.toString());
        }
        if (fault == null || !fault.step().equals(step)) {
            return Optional.empty();
        }
        reached = true;
        log.add("FAULT: " + fault.name());
        return Optional.of(fault.kind());
    }

    /** Lets the run wait for a fault, and fail if the injection does. */
    void track(CompletableFuture<?> injected) {
        injected.whenComplete((result, failure) -> {
            if (failure == null) {
                injection.complete(null);
            } else {
                injection.completeExceptionally(failure);
            }
        });
    }

    /**
     * Holds the calling thread until {@code end} completes. For a stall or a delay, it then starts each rival, and
     * waits until that one has ended or seems to wait.
     *
     * @param end completes when the holder's session has ended; already complete if the fault keeps the session
     */
    void hold(SweptInstance holder, StepFault.Kind kind, CompletableFuture<?> end) {
        await(end::isDone);
        if (kind.letsRivalsPass() && !end.isCompletedExceptionally()) {
            isStalling = true;
            for (SweptInstance rival : instances.subList(instances.indexOf(holder) + 1, instances.size())) {
                awaitBackgroundWork();
                lastStepNanos = ticker.awakeNanos();
                rival.start();
                await(() -> rival.hasEnded() || waits(rival, kind));
                log.add(rival.name() + (rival.hasEnded() ? " has ended" : " waits") + " during the stall");
            }
            awaitBackgroundWork();
            isStalling = false;
        }
        track(end);
    }

    private boolean waits(SweptInstance rival, StepFault.Kind kind) {
        long silence = kind == StepFault.Kind.DELAY && rival.queue().isPresent() ? QUEUED_SILENCE_NANOS : SILENCE_NANOS;
        return !rival.isWarmingUp() && ticker.awakeNanos() - lastStepNanos > silence;
    }

    /** Returns whether the fault explains the exception with which the work of an instance has ended. */
    boolean excuses(String instance, Throwable failure) {
        log.add(instance + " throws " + failure);
        return reached && fault != null && fault.explains(instance, failure, isStalling);
    }

    /** Waits as a paused thread does: it sees an interrupt only afterwards. */
    void await(BooleanSupplier condition) {
        boolean interrupted = false;
        try {
            while (!condition.getAsBoolean()) {
                if (Duration.ofNanos(ticker.awakeNanos() - begunNanos).compareTo(timeout) > 0) {
                    hangs = true;
                    throw new AssertionError("this run hangs after " + BackendText.format(timeout) + ", so the sweep"
                            + " stops: " + adviceForHang());
                }
                interrupted |= Thread.interrupted();
                LockSupport.parkNanos(this, POLL_NANOS);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private String adviceForHang() {
        return instances.stream()
                .flatMap(instance ->
                        instance.queue().map(queue -> instance.name() + " waits behind others in " + queue).stream())
                .map(wait -> wait + "; close each lease and recipe, also after an exception")
                .findFirst()
                .orElse("let each work end by itself, or raise timeoutMillis of @EveryFault");
    }

    // ---- results

    Recording recording() {
        return new Recording(first, instances.stream().map(SweptInstance::name).toList(), List.copyOf(steps));
    }

    List<String> log() {
        return List.copyOf(log);
    }

    boolean hasFault() {
        return fault != null;
    }

    boolean missedItsFault() {
        return fault != null && !reached;
    }

    boolean hangs() {
        return hangs;
    }

    boolean isComplete() {
        return complete;
    }
}
