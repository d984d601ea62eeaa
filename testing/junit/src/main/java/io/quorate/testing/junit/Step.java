package io.quorate.testing.junit;

/**
 * A point in the code of one instance of the application.
 *
 * @param action such as {@code writing /seat}
 * @param isInTask whether a thread of the client runs the code, as for a job or a listener. The test does not control
 *     when and how often that happens. Each other step is the same in each run
 * @param occurrence counts the steps that are otherwise equal, from 1
 */
record Step(String instance, Kind kind, String action, boolean isInTask, int occurrence) {

    /** Decides which faults fit a step. */
    enum Kind {
        /** A call of Quorate that changes nothing is about to begin. */
        READ("before"),
        /** A call of Quorate that changes data is about to begin. */
        CHANGE("before"),
        /** A blocking call of Quorate is about to return. */
        RESULT("after"),
        /** The code has reached a mark, or a task is about to begin. */
        MARK("at"),
        /** A marked call is about to begin. */
        MARKED_CALL("at");

        private final String preposition;

        Kind(String preposition) {
            this.preposition = preposition;
        }
    }

    /** Returns the action, and its number if it is a repetition. */
    String numbered() {
        return action + (occurrence == 1 ? "" : " #" + occurrence) + (isInTask ? " (task)" : "");
    }

    /** Returns a phrase such as {@code before writing /seat}. */
    String position() {
        return kind.preposition + " " + numbered();
    }

    @Override
    public String toString() {
        return instance + " " + position();
    }
}
