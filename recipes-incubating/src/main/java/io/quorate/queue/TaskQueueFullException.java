package io.quorate.queue;

import io.quorate.Incubating;
import io.quorate.QuorateException;

/** A queue has no room for another task, which was not added. Try again later, or add consumers. */
@Incubating
public final class TaskQueueFullException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final int setAside;

    /**
     * Creates an exception whose message says how to make room.
     *
     * @param name the name of the queue
     * @param capacity the most tasks that it can have
     * @param setAside how many of its tasks were set aside
     */
    public TaskQueueFullException(String name, int capacity, int setAside) {
        super(
                Outcome.DID_NOT_HAPPEN,
                "task queue '" + name + "' is full and took no task: it has " + capacity + " tasks, " + setAside
                        + " of them set aside; "
                        + (setAside == 0
                                ? "try again later, or add consumers"
                                : "look at those in view(), and delete them or put them back"),
                null);
        this.setAside = setAside;
    }

    /**
     * Returns how many of the tasks were set aside. They keep their room until they are deleted, or put back and done.
     */
    public int setAside() {
        return setAside;
    }
}
