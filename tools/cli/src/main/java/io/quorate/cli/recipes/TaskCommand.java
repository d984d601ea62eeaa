package io.quorate.cli.recipes;

import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.queue.TaskQueue;
import io.quorate.queue.TaskQueue.Task;
import io.quorate.queue.TaskQueueSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows task queues, and retries or discards the tasks that were set aside. */
@Command(name = "task", description = "Shows task queues, and retries or discards a task that was set aside.")
public final class TaskCommand extends Subcommand.Group {

    private static final String QUEUE = "The name of the task queue.";
    private static final String TASK = "A task that was set aside, as quorate task show lists it.";

    @Command(description = "Lists the task queues. The exit status is 1 if a task was set aside.")
    int list() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            Map<String, TaskQueueSnapshot> all = Queues.read(TaskQueue.watchAll(quorate));
            parent.output()
                    .rows(all.entrySet().stream()
                            .map(each -> summary(each.getKey(), each.getValue()))
                            .toList());
            return all.values().stream().allMatch(queue -> queue.setAside().isEmpty()) ? 0 : 1;
        }
    }

    @Command(description = "Lists the tasks of a queue without their payloads, first those that were set aside.")
    int show(@Parameters(paramLabel = "QUEUE", description = QUEUE) String name) throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            TaskQueue.View view = existing(quorate, TaskQueue.builder(name).build(quorate));
            List<Map<String, Object>> rows = new ArrayList<>();
            view.setAside().forEach(task -> rows.add(row(task, "set-aside")));
            view.taken().forEach(task -> rows.add(row(task, "taken")));
            view.waiting().forEach(task -> rows.add(row(task, "waiting")));
            parent.output().rows(rows);
            return 0;
        }
    }

    @Command(description = "Offers a task that was set aside to the consumers again.")
    int retry(
            @Parameters(paramLabel = "QUEUE", description = QUEUE) String name,
            @Parameters(paramLabel = "TASK", description = TASK) String id)
            throws InterruptedException {
        try (Quorate quorate = parent.openForChange()) {
            TaskQueue queue = TaskQueue.builder(name).build(quorate);
            Task task = setAside(quorate, queue, id);
            parent.notices().changing("task", "show", name);
            if (!queue.putBack(task)) {
                throw notSetAside(queue, id);
            }
            parent.output().line("the task waits for a consumer", "retried");
            parent.notices().changed("it was set aside after " + task.deliveries() + " deliveries");
            return 0;
        }
    }

    @Command(description = "Deletes a task that was set aside, and saves its payload in a file.")
    int discard(
            @Parameters(paramLabel = "QUEUE", description = QUEUE) String name,
            @Parameters(paramLabel = "TASK", description = TASK) String id,
            @Mixin SavedCopy copy)
            throws InterruptedException, IOException {
        try (Quorate quorate = parent.openForChange()) {
            TaskQueue queue = TaskQueue.builder(name).build(quorate);
            Task task = setAside(quorate, queue, id);
            parent.notices()
                    .say("saved the payload in " + copy.write(task.payload().toByteArray()));
            parent.notices().changing("task", "show", name);
            if (!queue.delete(task)) {
                throw notSetAside(queue, id);
            }
            parent.output().line("discarded", "discarded");
            parent.notices().changed("it was set aside after " + task.deliveries() + " deliveries");
            return 0;
        }
    }

    /** Reads the tasks of a queue. It reads the other queues only if this one has no tasks. */
    private static TaskQueue.View existing(Quorate quorate, TaskQueue queue) throws InterruptedException {
        TaskQueue.View view = queue.view();
        if (view.waiting().isEmpty()
                && view.taken().isEmpty()
                && view.setAside().isEmpty()) {
            Set<String> known = Queues.read(TaskQueue.watchAll(quorate)).keySet();
            if (!known.contains(queue.name())) {
                throw new IllegalArgumentException(
                        "'" + queue.name() + "' has neither tasks nor consumers" + Names.hint(queue.name(), known));
            }
        }
        return view;
    }

    private static Task setAside(Quorate quorate, TaskQueue queue, String id) throws InterruptedException {
        return existing(quorate, queue).setAside().stream()
                .filter(task -> task.id().equals(id))
                .findFirst()
                .orElseThrow(() -> notSetAside(queue, id));
    }

    private static IllegalArgumentException notSetAside(TaskQueue queue, String id) {
        return new IllegalArgumentException("no task " + id + " is set aside; see quorate task show " + queue.name());
    }

    private static Map<String, Object> summary(String name, TaskQueueSnapshot queue) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("name", name);
        row.put("waiting", queue.waiting().size());
        row.put("taken", queue.taken().size());
        row.put("aside", queue.setAside().size());
        row.put("consumers", queue.consumers().size());
        return row;
    }

    private static Map<String, Object> row(Task task, String state) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("task", task.id());
        row.put("state", state);
        row.put("deliveries", task.deliveries());
        row.put("since", task.since());
        row.put("bytes", task.payload().size());
        row.put("consumer", task.consumer().orElse(""));
        return row;
    }
}
