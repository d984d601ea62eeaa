package io.quorate.embedded.sim.recipes;

import java.util.Set;

/** The users of a recipe, and the conditions that must hold. */
interface Workload {

    /** Lets the users of a new client begin. */
    void join(RecipeClient client);

    /** Checks the conditions that must always hold. Called after each action of a client. */
    void check();

    /** Called when {@link SimulatedEngine#areFaultsOver} becomes true. From now on, all users must make progress. */
    default void faultsEnded() {}

    /** Returns whether all users have made progress since the end of the faults. */
    boolean hasProgressed();

    /** Describes the missing progress. */
    String describe();

    /** Checks the conditions that apply after all clients are closed. */
    default void checkEnd() {}

    /** Returns the factor by which a schedule is longer, because each action of a user takes many events. */
    default int lengthFactor() {
        return 1;
    }

    /** Returns the situations that have occurred, so that a test can show that the schedules reach them. */
    default Set<String> sightings() {
        return Set.of();
    }

    /** Returns the further time in microseconds that work from the time of the faults may take. */
    default long backlogMicros() {
        return 0;
    }
}
