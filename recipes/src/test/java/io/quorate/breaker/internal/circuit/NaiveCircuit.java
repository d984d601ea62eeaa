package io.quorate.breaker.internal.circuit;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.breaker.internal.circuit.Circuit.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules of a {@link Circuit} in whole seconds. It keeps each call, and counts them again for each decision. */
final class NaiveCircuit {

    /** A permitted call. */
    static final class Call {
        private final long start;
        private boolean isCountedAsHanging;
        private boolean isOverdueTrial;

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

    private State state = State.CLOSED;
    private long now;
    private long since;
    private long outageStart;
    private long lastStart;
    private int failedTrials;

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
        int trialCalls = outcomes.isEmpty() ? 1 : options.permittedNumberOfCallsInHalfOpenState();
        if (state == State.OPEN || (state == State.HALF_OPEN && outcomes.size() + running.size() >= trialCalls)) {
            return null;
        }
        lastStart = now;
        Call call = new Call(now);
        running.add(call);
        return call;
    }

    void end(Call call, Outcome outcome) {
        boolean isSlow = isSlow(now - call.start);
        if (running.remove(call) && outcome != Outcome.IGNORED) {
            outcomes.add(new Mark(now, outcome == Outcome.FAILURE));
            if (!call.isCountedAsHanging) {
                speeds.add(new Mark(now, isSlow));
            }
        }
        boolean isLateSuccess = call.isOverdueTrial && outcome == Outcome.SUCCESS && !isSlow;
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
            int inARow = options.consecutiveFailureThreshold();
            boolean hasStreak = inARow > 0 && Math.max(streak(window(outcomes)), streak(window(speeds))) >= inARow;
            if (hasStreak || (counts().calls() >= options.minimumNumberOfCalls() && reachesARate(counts()))) {
                outageStart = now;
                failedTrials = 0;
                enter(State.OPEN);
            }
        } else if (state == State.HALF_OPEN) {
            decideTrial();
        }
    }

    private void decideTrial() {
        int overdue = now - lastStart >= options.trialTimeout().toSeconds() ? running.size() : 0;
        int calls = outcomes.size() + overdue;
        boolean beganWell = !outcomes.isEmpty()
                && !outcomes.get(0).isBad()
                && !speeds.get(0).isBad();
        boolean isOver = beganWell
                ? overdue > 0
                        || calls >= options.permittedNumberOfCallsInHalfOpenState()
                        || (running.isEmpty() && now > outcomes.get(0).second())
                : calls > 0;
        if (isOver) {
            running.forEach(call -> call.isOverdueTrial = true);
            failedTrials++;
            enter(
                    reachesARate(new CallCounts(calls, bad(outcomes) + overdue, bad(speeds)))
                            ? State.OPEN
                            : State.CLOSED);
        }
    }

    private void enter(State next) {
        state = next;
        since = now;
        running.clear();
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
