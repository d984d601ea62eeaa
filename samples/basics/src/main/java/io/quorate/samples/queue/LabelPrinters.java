package io.quorate.samples.queue;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.queue.TaskLease;
import io.quorate.queue.TaskQueue;
import io.quorate.samples.support.Timeline;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.time.Duration;
import java.util.Optional;

/**
 * Two workers print the labels of orders. One of them stops in the middle of an order, and another order can never be
 * printed.
 */
public final class LabelPrinters {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Timeline timeline = new Timeline();

    private LabelPrinters() {}

    /**
     * Prints the labels of three orders.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws InterruptedException {
        try (Backend backend = Backends.create(args.length == 0 ? "embedded:" : args[0])) {
            new LabelPrinters().run(backend);
        }
    }

    private void run(Backend backend) throws InterruptedException {
        try (Quorate shop = open(backend, "shop");
                Quorate ben = open(backend, "ben")) {
            TaskQueue orders = TaskQueue.builder("labels").maxDeliveries(2).build(shop);
            orders.put(Bytes.utf8("order 1"));
            try (Quorate ana = open(backend, "ana")) {
                TaskLease task = TaskQueue.builder("labels").build(ana).take(LIMIT);
                timeline.tell(
                        "ana",
                        "begins %s, and stops before it is done",
                        task.payload().utf8());
            }
            orders.put(Bytes.utf8("an order without an address"));
            orders.put(Bytes.utf8("order 2"));
            work(TaskQueue.builder("labels").build(ben));
            for (TaskQueue.Task bad : orders.view().setAside()) {
                timeline.tell(
                        "shop",
                        "deletes '%s', which failed %d times",
                        bad.payload().utf8(),
                        bad.deliveries());
                orders.delete(bad);
            }
        }
    }

    private static Quorate open(Backend backend, String name) throws InterruptedException {
        return Quorate.builder().ownerName(name).open(backend);
    }

    /** Works until there has been no task for two seconds. */
    private void work(TaskQueue orders) throws InterruptedException {
        Optional<TaskLease> next = orders.poll(LIMIT);
        while (next.isPresent()) {
            try (TaskLease task = next.get()) {
                print(task);
            } catch (IllegalArgumentException e) {
                timeline.tell("ben", "gives a task back: %s", e.getMessage());
            }
            next = orders.poll(Duration.ofSeconds(2));
        }
    }

    private void print(TaskLease task) throws InterruptedException {
        String order = task.payload().utf8();
        if (!order.startsWith("order ")) {
            throw new IllegalArgumentException("there is " + order);
        }
        Key label = Key.of("/printed").child("label-" + task.token());
        task.done(Commit.builder().create(label, Bytes.utf8(order)).build());
        timeline.tell("ben", "has printed %s in delivery %d", order, task.deliveries());
    }
}
