package io.quorate.embedded.sim.recipes;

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

    /** Returns the further time in microseconds that work from the time of the faults may take. */
    default long backlogMicros() {
        return 0;
    }
}
