package io.quorate.breaker.internal.circuit;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.breaker.internal.circuit.Circuit.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The rules of a {@link Circuit} in whole seconds. It keeps each call, and counts them again for each decision. */
final class NaiveCircuit {

    /** A permitted call. */
    static final class Call {
        private final long start;
        private boolean isCountedAsHanging;

        /** The calls of its trial, if that trial has ended while they were overdue. */
        private List<Call> overdueTrial = List.of();

        private boolean isRunning = true;
        private Outcome outcome = Outcome.FAILURE;
        private boolean wasSlow;

        private Call(long start) {
            this.start = start;
        }
    }

    private record Mark(long second, boolean isBad) {}

    private final CircuitBreakerOptions options;

    // The calls that began in the present state.
    private final List<Call> running = new ArrayList<>();
    private final List<Mark> outcomes = new ArrayList<>();
    private final List<Mark> speeds = new ArrayList<>();

    /** The calls of the present trial, and those of all trials since the outage began. */
    private final List<Call> trial = new ArrayList<>();

    private final List<Call> allTrials = new ArrayList<>();

    private State state = State.CLOSED;
    private long now;
    private long since;
    private long outageStart;
    private long lastStart;
    private int failedTrials;
    private boolean hasRejected;
    private int wasted;

    NaiveCircuit(CircuitBreakerOptions options) {
        this.options = options;
    }

    State state() {
        return state;
    }

    void pass(long seconds) {
        now += seconds;
        for (Call call : running) {
            if (state == State.CLOSED && isSlow(now - call.start - 1) && !call.isCountedAsHanging) {
                call.isCountedAsHanging = true;
                speeds.add(new Mark(now, true));
            }
        }
        decide();
    }

    @Nullable
    Call tryAcquire() {
        if (state == State.OPEN && (now - since) * 1_000_000_000 >= options.waitNanos(failedTrials)) {
            enter(State.HALF_OPEN);
        }
        if (state == State.OPEN || (state == State.HALF_OPEN && isTrialFull())) {
            hasRejected = true;
            return null;
        }
        lastStart = now;
        Call call = new Call(now);
        running.add(call);
        if (state == State.HALF_OPEN) {
            trial.add(call);
            allTrials.add(call);
        }
        return call;
    }

    private boolean isTrialFull() {
        int permitted = options.permittedNumberOfCallsInHalfOpenState();
        return outcomes.size() + wasted + running.size() >= permitted
                || (!running.isEmpty() && runningTrialCalls() >= permitted);
    }

    private long runningTrialCalls() {
        return allTrials.stream().filter(call -> call.isRunning).count();
    }

    void end(Call call, Outcome outcome) {
        boolean isSlow = isSlow(now - call.start);
        List<Call> overdueTrial = running.contains(call) && isTrialOverdue() ? List.copyOf(trial) : call.overdueTrial;
        call.isRunning = false;
        call.outcome = outcome;
        call.wasSlow = isSlow;
        if (state == State.HALF_OPEN && running.contains(call) && outcome == Outcome.WITHDRAWN && hasRejected) {
            wasted++;
        }
        if (running.remove(call) && outcome.counts()) {
            outcomes.add(new Mark(now, outcome == Outcome.FAILURE));
            if (!call.isCountedAsHanging) {
                speeds.add(new Mark(now, isSlow));
            }
        }
        boolean isLateSuccess = outcome == Outcome.SUCCESS && !isSlow && passes(overdueTrial);
        if (isLateSuccess && state != State.CLOSED && call.start >= outageStart) {
            enter(State.CLOSED);
        }
        decide();
    }

    private boolean isSlow(long seconds) {
        long threshold = options.slowCallDurationThreshold().toSeconds();
        return threshold > 0 && seconds >= threshold;
    }

    private void decide() {
        if (state == State.CLOSED) {
            boolean hasStreak = reachesTheStreak(streak(window(outcomes)), streak(window(speeds)));
            if (hasStreak || (counts().calls() >= options.minimumNumberOfCalls() && reachesARate(counts()))) {
                outageStart = now;
                failedTrials = 0;
                allTrials.clear();
                enter(State.OPEN);
            }
        } else if (state == State.HALF_OPEN) {
            decideTrial();
        }
    }

    private boolean reachesTheStreak(int failures, int slow) {
        int inARow = options.consecutiveFailureThreshold();
        return inARow > 0 && Math.max(failures, slow) >= inARow;
    }

    private boolean isTrialOverdue() {
        return state == State.HALF_OPEN
                && !running.isEmpty()
                && now - lastStart >= options.trialTimeout().toSeconds();
    }

    /** A call that still runs has the outcome of a failure. */
    private boolean passes(List<Call> calls) {
        List<Call> counted =
                calls.stream().filter(call -> call.outcome.counts()).toList();
        long failures =
                counted.stream().filter(call -> call.outcome == Outcome.FAILURE).count();
        long slow = counted.stream().filter(call -> call.wasSlow).count();
        return !counted.isEmpty() && !reachesARate(new CallCounts(counted.size(), failures, slow));
    }

    private void decideTrial() {
        int needed = Math.min(options.permittedNumberOfCallsInHalfOpenState(), options.minimumNumberOfCalls());
        int overdue = isTrialOverdue() ? running.size() : 0;
        int lost = overdue > 0 && isTrialFull() ? Math.max(overdue, needed - outcomes.size()) : overdue;
        CallCounts calls = new CallCounts(outcomes.size() + lost, bad(outcomes) + lost, bad(speeds));
        OptionalLong firstSuccess = IntStream.range(0, outcomes.size())
                .filter(i -> !outcomes.get(i).isBad() && !speeds.get(i).isBad())
                .mapToLong(i -> outcomes.get(i).second())
                .findFirst();
        boolean hasFailed = reachesTheStreak(streak(outcomes) + overdue, streak(speeds))
                || reachesARate(new CallCounts(Math.max(needed, calls.calls()), calls.failures(), calls.slow()));
        boolean isExhausted = running.isEmpty() && isTrialFull();
        boolean endsEarly = firstSuccess.isPresent()
                && (overdue > 0 || isExhausted || (runningTrialCalls() == 0 && now > firstSuccess.getAsLong()));
        boolean hasPassed = !hasFailed && (calls.calls() >= needed || endsEarly) && !reachesARate(calls);
        if (hasPassed || hasFailed || isExhausted) {
            running.forEach(call -> call.overdueTrial = overdue > 0 ? List.copyOf(trial) : List.of());
            failedTrials++;
            enter(hasPassed ? State.CLOSED : State.OPEN);
        }
    }

    private void enter(State next) {
        state = next;
        since = now;
        running.clear();
        trial.clear();
        hasRejected = false;
        wasted = 0;
        outcomes.clear();
        speeds.clear();
    }

    /** Returns the calls in the window of a closed circuit. */
    CallCounts counts() {
        return new CallCounts(
                Math.max(window(outcomes).size(), window(speeds).size()), bad(window(outcomes)), bad(window(speeds)));
    }

    private boolean reachesARate(CallCounts counts) {
        return 100.0 * counts.failures() / counts.calls() >= options.failureRateThreshold()
                || 100.0 * counts.slow() / counts.calls() >= options.slowCallRateThreshold();
    }

    private List<Mark> window(List<Mark> all) {
        int size = options.slidingWindowSize();
        return options.slidingWindowType() == CircuitBreakerOptions.SlidingWindowType.COUNT_BASED
                ? all.subList(Math.max(0, all.size() - size), all.size())
                : all.stream().filter(mark -> now - mark.second() <= size).toList();
    }

    private static long bad(List<Mark> marks) {
        return marks.stream().filter(Mark::isBad).count();
    }

    private static int streak(List<Mark> marks) {
        return marks.size() - 1 - marks.stream().map(Mark::isBad).toList().lastIndexOf(false);
    }
}
