package io.quorate.samples.queue;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.queue.TaskLease;
import io.quorate.queue.TaskQueue;
import java.time.Duration;

/** Puts a task into a queue, works on it, and stores its result. */
public final class FirstTaskQueue {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        try (Quorate quorate = Quorate.open(uri)) {
            TaskQueue orders = TaskQueue.builder("orders").build(quorate);
            orders.put(Bytes.utf8("order 42"));

            try (TaskLease task = orders.take(Duration.ofSeconds(10))) {
                String label = "Label of " + task.payload().utf8();
                Key result = Key.of("/labels").child("label-" + task.token());
                task.done(Commit.builder().create(result, Bytes.utf8(label)).build());
                System.out.println(label);
            }
        }
    }
}
