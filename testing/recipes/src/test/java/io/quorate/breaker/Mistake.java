package io.quorate.breaker;

import io.quorate.mutation.testing.Mutation;

/** Mistakes in the sources of the breaker, each of which a scenario must notice. */
enum Mistake {
    STATE_IS_CHANGED_WITHOUT_A_GUARD(
            Scenario.OPEN_REACHES_ALL_WITHIN_A_SECOND_AND_A_WATCH,
            "StateSync",
            "expected.modRevision()",
            "Op.ANY_REVISION"),
    PERMITS_ARE_NOT_LIMITED(
            Scenario.HALF_OPEN_ADMITS_NO_MORE_PROBES_THAN_PERMITTED,
            "Permits",
            "return -1;",
            "return slots + (int) sync.ownShare(1_000, half.epoch());"),
    PERMITS_ARE_GIVEN_UNDER_AN_OLD_STATE(
            Scenario.ALL_INSTANCES_AGREE_AFTER_RANDOM_FAULTS, "Permits", ".guard(Guard.unchanged(state))", ""),
    PERMIT_OUTLIVES_ITS_OWNER(
            Scenario.HALF_OPEN_ADMITS_NO_MORE_PROBES_THAN_PERMITTED,
            "Permits",
            ".createOwned(permit.key, null)",
            ".create(permit.key, null)"),
    UNUSED_PERMIT_IS_KEPT(
            Scenario.UNUSED_PERMIT_IS_RELEASED,
            "Permits",
            "boolean late = now >= permit.endNanos;",
            "boolean late = false;"),
    FORGOTTEN_PERMIT_KEEPS_THE_BREAKER_HALF_OPEN(Scenario.FORGOTTEN_PERMIT_IS_REMOVED, "Permits", "reap(now);", ""),
    ONE_BAD_INSTANCE_OPENS_FOR_ALL(
            Scenario.ONE_BAD_INSTANCE_OF_TEN_OPENS_ALONE, "OpeningDecision", "votes >= needed", "votes >= 1"),
    BAD_INSTANCE_DOES_NOT_OPEN(
            Scenario.ONE_BAD_INSTANCE_OF_TEN_OPENS_ALONE, "Circuit", "ticksOver >= TICKS_BEFORE_ALONE", "false"),
    WINDOW_IS_PUBLISHED_ALL_THE_TIME(
            Scenario.STEADY_TRAFFIC_COSTS_ONE_WRITE_PER_INSTANCE_AND_SECOND,
            "StateSync",
            "tickAfter(Circuit.TICK);",
            "tickAfter(Circuit.TICK.dividedBy(100));"),
    UNCHANGED_WINDOW_IS_PUBLISHED(
            Scenario.UNCHANGED_WINDOWS_ARE_NOT_WRITTEN, "StateSync", "if (!window.equals(known)) {", "if (true) {"),
    OVERRIDE_IS_IGNORED(
            Scenario.OVERRIDE_HOLDS_AND_ENDS, "StateSync", "if (seen.override() != null) {", "if (false) {"),
    OVERRIDE_NEVER_ENDS(
            Scenario.OVERRIDE_HOLDS_AND_ENDS,
            "Circuit",
            "return override == null ? Long.MAX_VALUE",
            "return true ? Long.MAX_VALUE"),
    DECISION_MADE_ALONE_LASTS(
            Scenario.CUT_OFF_INSTANCE_DECIDES_ALONE_AND_REJOINS,
            "StateSync",
            "inSync = session.state() == SessionState.CONNECTED;",
            "inSync = batch.initial();"),
    CUT_OFF_INSTANCE_DOES_NOT_OPEN(
            Scenario.CUT_OFF_INSTANCE_DECIDES_ALONE_AND_REJOINS,
            "Circuit",
            "if (OpeningDecision.isOver(window.counts(), options)) {",
            "if (false) {"),
    WINDOWS_OF_ANOTHER_EPOCH_COUNT(
            Scenario.OLD_WINDOWS_SAY_NOTHING_ABOUT_A_NEW_EPOCH, "BreakerEntries", "&& window.epoch() == epoch", ""),
    NEW_INSTANCE_WRITES(
            Scenario.NEW_INSTANCES_WRITE_NOTHING,
            "StateSync",
            "progress(now, false); circuit.update(); } private void tickAfter",
            "if (batch.initial()) { commitState(seen.with(new CircuitState.Closed(seen.circuitState().epoch() + 1))); }"
                    + " progress(now, false); circuit.update(); } private void tickAfter");

    private static final int SEEDS = 10;

    private final Scenario scenario;

    @SuppressWarnings("ImmutableEnumChecker") // A mutation never changes.
    final Mutation mutation;

    Mistake(Scenario scenario, String type, String find, String replace) {
        this.scenario = scenario;
        this.mutation = new Mutation("recipes/src/main/java/io/quorate/breaker/" + type + ".java", find, replace);
    }

    /**
     * Runs the scenario of a mistake, and then the others, with the classes that have loaded this one. Returns whether
     * one fails.
     */
    static boolean isNoticed(String mistake) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            if (fails(valueOf(mistake).scenario, seed)) {
                return true;
            }
        }
        for (Scenario each : Scenario.values()) {
            if (fails(each, 1)) {
                return true;
            }
        }
        return false;
    }

    private static boolean fails(Scenario scenario, long seed) {
        try {
            scenario.run(seed);
            return false;
        } catch (AssertionError e) {
            return true;
        }
    }
}
