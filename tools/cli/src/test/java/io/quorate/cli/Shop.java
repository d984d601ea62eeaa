package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.job.Schedule;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.queue.TaskLease;
import io.quorate.queue.TaskQueue;
import io.quorate.shard.ShardOwner;
import io.quorate.value.ValueCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** An application that uses all recipes, and remembers what it must find after a restore or a move. */
final class Shop {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    final List<Instant> dueTimes = new CopyOnWriteArrayList<>();

    private final AtomicLong highestToken = new AtomicLong();
    private long highestId;
    private List<ConfigPublisher.Revision> history = List.of();

    /** Writes the lasting data. */
    void fill(Quorate client) throws Exception {
        ConfigPublisher prices = client.configPublisher("prices");
        prices.publish(ConfigUpdate.create().set("discount", "5").by("ann").because("spring"));
        prices.publish(ConfigUpdate.create().set("discount", "6"));
        // The first revision is gone, so a restore that counted from 1 again would show.
        prices.publish(ConfigUpdate.create().set("item", "1").by("bob").keepHistory(2));
        history = prices.history();

        client.atomicLong("sold").addAndGet(42);
        client.atomicValue("motto", ValueCodec.text(), "").updateAndGet(old -> "cheap");
        DistributedCountDownLatch.of(client, "opening", 2).countDown("doors");
        client.semaphore("tills", 1).setPermits(3);
        client.circuitBreaker("bank")
                .override(CircuitBreaker.ManualOverride.forcedOpen("maintenance", Duration.ofHours(1)));

        TaskQueue mails = TaskQueue.builder("mails").build(client);
        for (String payload : List.of("z", "y", "x", "w")) {
            mails.put(Bytes.utf8(payload));
        }
        // The second task is stored again, and the first one stays with its consumer.
        mails.take(LIMIT);
        mails.take(LIMIT).release();
    }

    /** Takes part in all recipes that end with a session, and checks that tokens and ids are new. */
    LockLease work(Quorate client) throws Exception {
        long before = highestToken.get();
        int runs = dueTimes.size();
        Queue<Long> tokens = new ConcurrentLinkedQueue<>();
        Consumer<Lease> note = lease -> {
            tokens.add(lease.token());
            highestToken.accumulateAndGet(lease.token(), Math::max);
        };
        client.startJob("report", Schedule.every(Duration.ofSeconds(1)), run -> {
            note.accept(run);
            dueTimes.add(run.dueAt());
        });
        LeaderLatch latch = client.leaderLatch("boss");
        latch.start();
        note.accept(latch.await(LIMIT));
        CountDownLatch served = new CountDownLatch(1);
        ShardOwner.builder("tenants", 1)
                .task(shard -> {
                    note.accept(shard);
                    served.countDown();
                    new CountDownLatch(1).await();
                })
                .build(client)
                .start();
        client.joinGroup("staff", Bytes.EMPTY);
        ServiceRegistration.builder("cart", new Endpoint("localhost", 1))
                .drainTime(Duration.ZERO)
                .start(client);
        note.accept(client.semaphore("tills", 1).acquire(LIMIT));
        note.accept(client.readWriteLock("stock").readLock().acquire(LIMIT));
        DistributedBarrier.of(client, "shift", 1).enter(LIMIT).leave(LIMIT);
        served.await();
        await().atMost(LIMIT).until(() -> dueTimes.size() > runs);
        LockLease lease = client.lock("orders").acquire(LIMIT);
        note.accept(lease);

        assertThat(tokens).allMatch(token -> token > before);
        long id = client.idGenerator("orders").next();
        assertThat(id).isGreaterThan(highestId);
        highestId = id;
        return lease;
    }

    /** Checks the data of {@link #fill}, and changes it. */
    void check(Quorate client) throws Exception {
        ConfigPublisher prices = client.configPublisher("prices");
        assertThat(prices.history())
                .as("numbers, authors and times")
                .isEqualTo(history)
                .extracting(ConfigPublisher.Revision::revision)
                .containsExactly(3L, 2L);
        assertThat(prices.read().revision()).isEqualTo(3);
        assertThat(prices.diff(2, 3).added()).containsExactly("item");
        assertThat(prices.publish(ConfigUpdate.rollbackTo(2).by("cy")).revision())
                .isEqualTo(4);
        assertThat(prices.history()).hasSize(2);
        assertThat(prices.read().entries().keys()).containsExactly("discount");

        assertThat(client.atomicLong("sold").addAndGet(1)).isEqualTo(43);
        assertThat(client.atomicValue("motto", ValueCodec.text(), "").get()).isEqualTo("cheap");
        assertThat(DistributedCountDownLatch.of(client, "opening", 2).countedParts())
                .containsExactly("doors");
        assertThat(client.semaphore("tills", 1).permits()).isEqualTo(3);
        await().atMost(LIMIT)
                .until(() -> client.circuitBreaker("bank").view().override().isPresent());

        TaskQueue mails = TaskQueue.builder("mails").build(client);
        mails.put(Bytes.utf8("new"));
        List<String> payloads = new ArrayList<>();
        while (payloads.size() < 5) {
            TaskLease task = mails.take(LIMIT);
            payloads.add(task.payload().utf8());
            task.done();
        }
        assertThat(payloads).containsSubsequence("y", "x", "w", "new").contains("z");
    }
}
