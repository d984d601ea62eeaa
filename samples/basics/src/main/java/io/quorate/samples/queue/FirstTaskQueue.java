package io.quorate.samples.queue;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.queue.TaskLease;
import io.quorate.queue.TaskQueue;
import io.quorate.samples.support.BackendArgument;
import java.time.Duration;
import java.util.Optional;

/** The smallest program that puts a task into a queue, works on it, and stores its result. */
public final class FirstTaskQueue {

    private FirstTaskQueue() {}

    /**
     * Prints the label of one order.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        run(BackendArgument.uri(args));
    }

    private static void run(String uri) throws InterruptedException {
        try (Quorate quorate = Quorate.open(uri)) {
            TaskQueue orders = quorate.taskQueue("orders");
            orders.put(Bytes.utf8("order 42"));
            workOnNext(orders);
        }
    }

    private static void workOnNext(TaskQueue orders) throws InterruptedException {
        Optional<TaskLease> next = orders.poll(Duration.ofSeconds(10));
        if (next.isPresent()) {
            try (TaskLease task = next.get()) {
                String label = "Label of " + task.payload().utf8();
                Key result = Key.of("/labels").child("label-" + task.token());
                task.done(Commit.builder().create(result, Bytes.utf8(label)).build());
                System.out.println(label);
            }
        }
    }
}
