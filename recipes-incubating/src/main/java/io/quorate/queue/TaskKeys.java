package io.quorate.queue;

import io.quorate.Key;
import java.util.List;

/**
 * The keys of one task queue. {@code tasks/open} holds the waiting tasks and an entry for each consumer, and
 * {@code tasks/taken} the tasks that are in progress or set aside. Each task also occupies one entry below
 * {@code slots}, which limits their number, and one below {@code payloads} if its payload is large.
 */
final class TaskKeys {

    /** The longest path from the root to a key that has children. */
    static final String LONGEST_PATH = "/tasks/taken";

    private final Key root;
    private final Key tasks;
    private final Key open;
    private final Key taken;
    private final Key slots;
    private final Key payloads;

    TaskKeys(Key root) {
        this.root = root;
        this.tasks = root.child("tasks");
        this.open = tasks.child("open");
        this.taken = tasks.child("taken");
        this.slots = root.child("slots");
        this.payloads = root.child("payloads");
    }

    Key root() {
        return root;
    }

    /** Returns the key above all tasks and consumers. */
    Key tasks() {
        return tasks;
    }

    Key open() {
        return open;
    }

    Key taken() {
        return taken;
    }

    Key slots() {
        return slots;
    }

    Key slot(int number) {
        return slots.child(Integer.toString(number));
    }

    Key payload(String id) {
        return payloads.child(id);
    }

    /** Returns all keys that only have entries below them, children before their parents. */
    List<Key> parents() {
        return List.of(open, taken, slots, payloads, tasks, root);
    }
}
