package io.quorate.breaker;

import static java.util.Objects.requireNonNull;

import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.breaker.CircuitBreaker.State;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Gets and returns the permit with which this instance probes for all. Guarded by the breakers' lock.
 *
 * <p>A permit is an entry that its owner's session keeps alive. It allows one {@link Trial}. A call cannot wait for the
 * backend, so instances request permits while the breaker is still open, and keep them until their next call.
 *
 * <p>The <i>main</i> permit has most of the permitted probes. Its holder yields it to an instance that calls much more
 * often. Up to two <i>spare</i> permits of one probe each go to instances with rare calls, so that the cluster waits
 * for the first of three calls.
 */
final class Permits {

    private static final int MAX_SLOTS = 3;
    private static final int MAIN = 0;

    /** After this time in the half-open state, busy instances take spare permits: the holder may have crashed. */
    private static final long SPARE_DELAY_NANOS = Duration.ofSeconds(4).toNanos();

    /** How many times as often an instance must call to take over the main permit. */
    private static final int PRECEDENCE_FACTOR = 4;

    private static final long NOT_SET = Long.MAX_VALUE;

    /** The permit of this instance. */
    private static final class Permit {

        final Entry entry;
        final int slot;

        /** The shared state in which this instance requested it. */
        final CircuitState requestedIn;

        final Trial trial = new Trial();
        boolean hasMissedACall;
        boolean hasFailed;

        /** Whether it allows no further probe, and its entry has to go. */
        boolean isSpent;

        Permit(Entry entry, int slot, CircuitState requestedIn) {
            this.entry = entry;
            this.slot = slot;
            this.requestedIn = requestedIn;
        }
    }

    private final StateSync sync;
    private final Circuit circuit;
    private @Nullable Permit held;
    private CircuitState requestedIn = CircuitState.INITIAL;
    private long requestNanos = NOT_SET;
    private boolean hasJustFailed;

    /** The newest revision of the state or of another instance's main permit, and the own calls up to then. */
    private long progressRevision;

    private long secondsWithCallsAtProgress;

    Permits(StateSync sync, Circuit circuit) {
        this.sync = sync;
        this.circuit = circuit;
    }

    // ---------------------------------------------------------------- probes

    boolean isHeld() {
        return held != null && !held.isSpent;
    }

    /** Returns a probe, or null if there is none for this call. */
    Trial.@Nullable Probe takeProbe(CircuitState state, long now) {
        if (held == null || held.isSpent) {
            return null;
        }
        // A busy instance that fails alone ends each half-open state at once. A holder that has missed its round may
        // therefore probe in the open state, but only with its second call, which spares a dead service.
        boolean hasMissedItsRound = state.epoch() > held.requestedIn.epoch() && held.hasMissedACall;
        if (state.isHalfOpen() || hasMissedItsRound) {
            return held.trial.take(probesOf(held), now, circuit.options());
        }
        held.hasMissedACall = true;
        return null;
    }

    private int probesOf(Permit permit) {
        return permit.slot == MAIN ? Math.max(1, circuit.probes() - (slots() - 1)) : 1;
    }

    private int slots() {
        return Math.min(MAX_SLOTS, 1 + circuit.options().permittedNumberOfCallsInHalfOpenState() / 2);
    }

    /** Follows the entries and the probes. Returns whether the probes have just succeeded. */
    boolean advance(BreakerEntries entries, SharedState shared, long now) {
        Permit permit = findOwn(entries);
        held = permit;
        if (permit == null) {
            return false;
        }
        if (!isValid(permit, entries, shared)) {
            permit.isSpent = true;
            permit.hasFailed = false;
        }
        if (permit.isSpent) {
            return false;
        }
        Trial.Verdict verdict = permit.trial.verdict(probesOf(permit), now, circuit.options());
        if (verdict == Trial.Verdict.PENDING) {
            circuit.stepAt(permit.trial.dueNanos());
            permit.isSpent = !permit.trial.hasBegun() && mustYield(permit.slot, entries);
            return false;
        }
        permit.isSpent = true;
        permit.hasFailed = verdict == Trial.Verdict.FAILED;
        hasJustFailed = permit.hasFailed;
        return !permit.hasFailed;
    }

    private @Nullable Permit findOwn(BreakerEntries entries) {
        for (int slot = 0; slot < MAX_SLOTS; slot++) {
            Entry entry = entries.permit(slot);
            if (entry != null && sync.owns(entry)) {
                boolean isKnown = held != null && held.entry.createRevision() == entry.createRevision();
                return isKnown ? held : new Permit(entry, slot, requestedIn);
            }
        }
        return null;
    }

    /** Epochs start again after an operator has deleted the state, so the revisions must fit as well. */
    private boolean isValid(Permit permit, BreakerEntries entries, SharedState shared) {
        return circuit.options().enabled()
                && shared.override() == null
                && !shared.circuitState().isClosed()
                && shared.circuitState().period() == permit.requestedIn.period()
                && permit.entry.createRevision() > entries.stateCreateRevision();
    }

    // ---------------------------------------------------------------- commits

    /** Returns the commit that removes a spent permit, and opens the breaker again if its probes have failed. */
    Optional<Commit.Builder> removal(BreakerEntries entries, SharedState shared) {
        if (held == null || !held.isSpent) {
            return Optional.empty();
        }
        Commit.Builder commit = Commit.builder().delete(requireNonNull(entries.permit(held.slot)));
        if (held.hasFailed && shared.circuitState().isHalfOpen()) {
            commit.op(entries.write(shared.to(State.OPEN)));
        }
        return Optional.of(commit);
    }

    /** Returns the commit that gets this instance a permit, if it should have one now. The breaker is not closed. */
    Optional<Commit.Builder> request(BreakerEntries entries, CircuitState state, long now) {
        int slot = held == null ? freeSlot(entries, state, now) : -1;
        if (slot < 0) {
            requestNanos = NOT_SET;
            hasJustFailed = false;
            return Optional.ofNullable(entries.permit(MAIN))
                    .filter(main -> held == null && isStarved(entries))
                    .map(main -> Commit.builder().delete(main));
        }
        if (requestNanos == NOT_SET) {
            requestNanos = now + requestDelayNanos(entries);
        }
        if (!circuit.isDue(requestNanos, now)) {
            return Optional.empty();
        }
        requestedIn = state;
        return Optional.of(Commit.builder()
                .guard(Guard.unchanged(requireNonNull(entries.state())))
                .createOwned(entries.permitKey(slot), null));
    }

    /** Lets the permits change hands after a failure, because the fault may be that of the holder. */
    private long requestDelayNanos(BreakerEntries entries) {
        boolean isActive = circuit.pause() != CallPace.INACTIVE;
        if (isActive && entries.shortestPauseWithoutPermit(sync.windowKey()) == CallPace.INACTIVE) {
            return 0;
        }
        int rank = circuit.secondsWithCalls() == 0 ? 4 : hasJustFailed ? 2 : 0;
        return rank * StateSync.STAGGER_NANOS + sync.staggerNanos(entries.revision());
    }

    private int freeSlot(BreakerEntries entries, CircuitState state, long now) {
        boolean takesSpare = circuit.pause() > CallPace.BUSY_PAUSE
                || (state.isHalfOpen() && now - entries.stateSeenNanos() >= SPARE_DELAY_NANOS);
        for (int slot = 0; slot < (takesSpare ? slots() : 1); slot++) {
            if (entries.permit(slot) == null && !mustYield(slot, entries)) {
                return slot;
            }
        }
        return -1;
    }

    private boolean mustYield(int slot, BreakerEntries entries) {
        boolean isActive = circuit.pause() != CallPace.INACTIVE;
        if (isActive && (slot != MAIN || isStarved(entries))) {
            return false;
        }
        return entries.shortestPauseWithoutPermit(sync.windowKey()) * PRECEDENCE_FACTOR <= circuit.pause();
    }

    /**
     * Returns whether this instance has rejected calls for so long that a healthy instance with precedence would have
     * probed or yielded. That instance has stopped then, although its session lives.
     */
    private boolean isStarved(BreakerEntries entries) {
        Entry main = entries.permit(MAIN);
        long revision = Math.max(
                requireNonNull(entries.state()).modRevision(),
                main == null || sync.owns(main) ? 0 : main.createRevision());
        if (revision > progressRevision) {
            progressRevision = revision;
            secondsWithCallsAtProgress = circuit.secondsWithCalls();
        }
        long timeoutSeconds = 2 * circuit.options().probeTimeout().toSeconds() + 15;
        return requireNonNull(entries.sharedState()).circuitState().isHalfOpen()
                && circuit.secondsWithCalls() - secondsWithCallsAtProgress > timeoutSeconds;
    }
}
