package io.quorate.cli;

import static io.quorate.cli.OldInstance.LIMIT;
import static io.quorate.cli.OldInstance.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceSnapshot;
import io.quorate.job.JobSnapshot;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Contender;
import io.quorate.lease.Lease;
import io.quorate.queue.TaskLease;
import io.quorate.queue.TaskQueue;
import io.quorate.shard.ShardOwner;
import io.quorate.value.ValueCodec;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/** Reads the data that a release of {@link OldInstance} has left, through the public API, and continues its work. */
final class NewInstance {

    private final Quorate client;

    NewInstance(Quorate client) {
        this.client = client;
    }

    /** Checks all that the session of the old instance owns, and returns that session. */
    SessionId runBesideOldInstance() throws InterruptedException {
        respectLeases();
        assertThat(client.watchGroup("staff").await(LIMIT).members())
                .extracting(member -> member.owner() + " " + member.data().utf8())
                .containsExactly("old first\nsecond");
        checkService(ServiceBalancer.builder("cart").start(client).await(LIMIT));
        assertThat(ShardOwner.watch(client, "tenants").await(LIMIT).owners())
                .extracting(owner -> owner.flatMap(Contender::address).orElse(""))
                .containsExactly("old.example:1", "old.example:1");
        assertThat(client.configPublisher("limits").status().onCanary())
                .extracting(ConfigPublisher.Status.Instance::owner)
                .containsExactly("old");
        assertThat(client.configPublisher("pool").status().canary().map(ConfigPublisher.Canary::isRollout))
                .contains(true);
        assertThat(TaskQueue.builder("mails").build(client).view().taken())
                .extracting(task ->
                        task.consumer().orElse("") + " " + task.payload().utf8())
                .containsExactly("old taken");
        assertThat(requireNonNull(client.admin()
                                .watchCircuitBreakers()
                                .await(LIMIT)
                                .get("post"))
                        .openInstances())
                .containsExactly("old");
        // The old instance is the other party.
        DistributedBarrier.of(client, "pair", 2).enter(LIMIT).close();

        Contender leader = client.watchLeader("boss").await(LIMIT).orElseThrow();
        assertThat(leader.address()).contains("old.example:2");
        assertThat(leader.token()).isEqualTo(client.atomicLong("last-token").get());
        return leader.session();
    }

    private void respectLeases() throws InterruptedException {
        for (String name : OldInstance.LOCKS) {
            assertThat(client.lock(name).view().holder().map(Contender::owner))
                    .as(name)
                    .contains("old");
            assertThat(client.lock(name).tryAcquire()).as(name).isEmpty();
        }
        assertThat(client.readWriteLock("stock").writeLock().tryAcquire()).isEmpty();
        client.readWriteLock("stock").readLock().acquire(LIMIT).close();
        assertThat(client.semaphore("tills", 4).availablePermits()).isEqualTo(1);
    }

    static void checkService(ServiceSnapshot service) {
        assertThat(service.invalid()).isZero();
        assertThat(service.instances()).singleElement().satisfies(instance -> {
            assertThat(instance.endpoint()).isEqualTo(new Endpoint("old.example", 8080));
            assertThat(instance.zone()).contains("north");
            assertThat(instance.weight()).isEqualTo(7);
            assertThat(instance.metadata()).isEqualTo(Map.of("note", "a\\b\nc"));
        });
    }

    /** Checks the lasting data and changes it, once the session of the old instance has ended. */
    void takeOver() throws InterruptedException {
        acquire();
        continueValues();
        continueConfigurations();
        finishTasks();
        continueJobs();

        assertThat(ShardOwner.watch(client, "tenants").await(LIMIT).size()).isEqualTo(2);
        ShardOwner owner = ShardOwner.builder("tenants", 2)
                .task(shard -> new CountDownLatch(1).await())
                .build(client);
        owner.start();
        until(() -> owner.shards().size() == 2);

        DistributedBarrier.of(client, "shift", 1).enter(LIMIT).leave(LIMIT);

        CircuitBreaker bank = client.circuitBreaker("bank");
        until(() -> bank.view().override().isPresent());
        assertThat(bank.view().override().orElseThrow().reason()).isEqualTo("maintenance");
        assertThat(client.admin().auditLogAsync().join())
                .anyMatch(record -> record.action().equals("breaker override")
                        && record.reason().equals("maintenance"));
        assertThat(bank.tryAcquirePermission()).isEmpty();
    }

    private void acquire() throws InterruptedException {
        long lastToken = client.atomicLong("last-token").get();
        assertThat(lastToken).isPositive();
        assertThat(client.semaphore("tills", 4).permits()).isEqualTo(3);
        LeaderLatch latch = client.leaderLatch("boss");
        latch.start();
        assertThat(List.<Lease>of(
                        latch.await(LIMIT),
                        client.multiLock(OldInstance.LOCKS).acquire(LIMIT),
                        client.readWriteLock("stock").writeLock().acquire(LIMIT),
                        client.semaphore("tills", 4).withPermits(3).acquire(LIMIT)))
                .allSatisfy(lease -> assertThat(lease.token()).isGreaterThan(lastToken));
    }

    private void continueValues() throws InterruptedException {
        assertThat(client.atomicLong("sold").addAndGet(1)).isEqualTo(43);
        assertThat(client.atomicValue("motto", ValueCodec.text(), "").updateAndGet(old -> old + "er"))
                .isEqualTo("cheaper");
        assertThat(client.atomicLong("last-id").get())
                .isPositive()
                .isLessThan(client.idGenerator("orders").next());
        DistributedCountDownLatch.of(client, "opening", 2).countDown("lights");
        assertThat(DistributedCountDownLatch.of(client, "opening", 2).countedParts())
                .containsExactly("doors", "lights");
    }

    private void continueConfigurations() throws InterruptedException {
        ConfigPublisher prices = client.configPublisher("shop/prices");
        assertThat(prices.history())
                .extracting(each -> each.revision() + ":" + each.author() + ":" + each.comment())
                .containsExactly("2:bob:", "1:ann:spring");
        ConfigPublisher.Content current = prices.read();
        assertThat(current.entries().keys()).containsExactly("discount", "hosts[https://example.org]");

        assertThat(prices.publish(ConfigUpdate.rollbackTo(1).by("cy")).revision())
                .isEqualTo(3);
        assertThat(prices.read().entries()).isEqualTo(ConfigEntries.ofText(Map.of("discount", "5")));
        assertThat(prices.diff(2, 3).from()).isEqualTo(current);
        assertThat(prices.history()).as("the length of the history").hasSize(2);

        // The rollout has ended with its session, and its number is not used again.
        ConfigPublisher pool = client.configPublisher("pool");
        assertThat(pool.read().entries().text("size")).contains("1");
        assertThat(pool.publish(ConfigUpdate.create().set("size", "3")).revision())
                .isEqualTo(3);

        ConfigPublisher limits = client.configPublisher("limits");
        assertThat(limits.read().entries().text("cart")).contains("10");
        limits.publish(
                ConfigUpdate.promote(limits.status().canary().orElseThrow().revision()));
        assertThat(limits.read().entries().text("cart")).contains("20");
    }

    private void finishTasks() throws InterruptedException {
        TaskQueue mails = TaskQueue.builder("mails").build(client);
        assertThat(mails.view().setAside())
                .extracting(task -> task.payload().utf8())
                .containsExactly("poison");
        mails.put(Bytes.utf8("new"));
        List<String> delivered = new ArrayList<>();
        while (delivered.size() < 5) {
            TaskLease task = mails.take(LIMIT);
            delivered.add(task.payload().utf8() + " " + task.deliveries());
            task.done();
        }
        assertThat(delivered)
                .contains("taken 2")
                .containsSubsequence("released 2", OldInstance.LARGE_TASK + " 1", "waiting 1", "new 1");
    }

    /** The old instance has run the due time of 01:00. This one starts at 03:30. */
    private void continueJobs() throws InterruptedException {
        assertThat(client.watchJob("cleanup").await(LIMIT).pause().map(JobSnapshot.Pause::reason))
                .contains("audit");

        List<String> dueTimes = new CopyOnWriteArrayList<>();
        ScheduledJob report = ScheduledJob.builder("report", OldInstance.HOURLY)
                .clock(InstantSource.fixed(OldInstance.START.plus(Duration.ofHours(3))))
                .missedRuns(ScheduledJob.MissedRuns.ALL)
                .task(run -> dueTimes.add(run.dueAt().toString()))
                .build(client);
        assertThat(report.view().runs())
                .extracting(run -> run.instance() + " " + run.dueAt() + " " + run.outcome())
                .containsExactly("old 2026-06-01T01:00:00Z SUCCEEDED");
        report.start();
        until(() -> dueTimes.size() >= 2);
        assertThat(dueTimes).containsExactly("2026-06-01T02:00:00Z", "2026-06-01T03:00:00Z");
    }
}
