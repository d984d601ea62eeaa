package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Admin.Kind;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.recipe.ModelClients;
import io.quorate.recipe.RecipeRoots;
import io.quorate.shard.ShardOwner;
import io.quorate.value.DistributedAtomicLong;
import io.quorate.value.IdGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** {@link Admin#delete} removes only data that no client needs. */
final class DeleteNameTest extends ModelClients {

    private static final String NAME = "orders";

    private void assertRefused(Quorate client, Kind kind, String reason) {
        assertThatThrownBy(() -> await(client.admin().deleteAsync(kind, NAME)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(reason);
    }

    /** Returns a client that sends its commits only after another call. */
    private Quorate overtakenBy(Supplier<CompletableFuture<?>> call) {
        altered.put("commit", commit -> () -> call.get().thenCompose(done -> (CompletableFuture<?>) commit.get()));
        return openAltered();
    }

    @Test
    void semaphoreKeepsItsPermitsWhileItHasAHolder() {
        Quorate client = open("client");
        await(client.semaphore(NAME, 1).setPermitsAsync(3));
        LockLease lease = await(client.semaphore(NAME, 1).acquireAsync());

        assertRefused(client, Kind.SEMAPHORE, "in use");
        assertThat(await(client.semaphore(NAME, 1).permitsAsync())).isEqualTo(3);

        await(lease.closeAsync());
        Admin admin = client.admin().asOperator("ann", "retired");
        assertThat(await(admin.deleteAsync(Kind.SEMAPHORE, NAME))).isTrue();
        assertThat(await(admin.deleteAsync(Kind.SEMAPHORE, NAME))).isFalse();
        assertThat(await(admin.auditLogAsync())).hasSize(1);
        assertThat(await(client.semaphore(NAME, 1).permitsAsync())).isOne();
        await(client.semaphore(NAME, 1).acquireAsync());
    }

    @Test
    void anyTextNamesASemaphore() {
        Quorate client = open("client");
        await(client.semaphore("a//b", 1).setPermitsAsync(3));

        assertThat(await(client.admin().deleteAsync(Kind.SEMAPHORE, "a//b"))).isTrue();
    }

    @Test
    void runningInstancesPreventTheDeletion() {
        Quorate client = open("client");
        ScheduledJob.builder(NAME, Schedule.every(MINUTE))
                .clock(() -> Instant.EPOCH)
                .asyncTask(CompletableFuture::completedFuture)
                .build(client)
                .start();
        ShardOwner.builder(NAME, 1)
                .asyncTask(CompletableFuture::completedFuture)
                .build(client)
                .start();
        ServiceRegistration.builder(NAME, new Endpoint("localhost", 80)).start(client);
        settle();

        List.of(Kind.JOB, Kind.SHARDS, Kind.SERVICE).forEach(kind -> assertRefused(client, kind, "in use"));
    }

    @Test
    void writeDuringTheDeletionSurvives() {
        DistributedAtomicLong counter = open("writer").atomicLong(NAME);
        await(counter.addAndGetAsync(1));

        assertRefused(overtakenBy(() -> counter.addAndGetAsync(1)), Kind.ATOMIC_LONG, "in use");

        assertThat(await(counter.getAsync())).isEqualTo(2);
    }

    @Test
    void holderThatEntersTheEmptyQueueKeepsThePermits() {
        Quorate holder = open("holder");
        await(holder.commitAsync(Commit.builder()
                .create(RecipeRoots.SEMAPHORES.child(NAME), null)
                .build()));
        await(holder.semaphore(NAME, 1).setPermitsAsync(3));

        assertRefused(overtakenBy(holder.semaphore(NAME, 1)::acquireAsync), Kind.SEMAPHORE, "in use");

        assertThat(await(holder.semaphore(NAME, 1).permitsAsync())).isEqualTo(3);
    }

    @Test
    void holderThatCreatesTheQueueKeepsThePermits() {
        DistributedSemaphore semaphore = open("holder").semaphore(NAME, 1);
        await(semaphore.setPermitsAsync(3));

        assertRefused(overtakenBy(semaphore::acquireAsync), Kind.SEMAPHORE, "in use");

        assertThat(await(semaphore.permitsAsync())).isEqualTo(3);
    }

    @Test
    void onlyInstanceOfAJobCountsBetweenTwoTerms() {
        Quorate client = open("client");
        ScheduledJob job = ScheduledJob.builder(NAME, Schedule.every(MINUTE))
                .clock(() -> Instant.EPOCH)
                .asyncTask(CompletableFuture::completedFuture)
                .build(client);
        job.start();
        settle();
        job.leadership().orElseThrow().stepDown();
        time().advance(Duration.ofMillis(20));
        assertThat(job.leadership()).isEmpty();

        assertRefused(client, Kind.JOB, "in use");
    }

    @Test
    void slowerOfTwoDeletionsFindsNoData() {
        Quorate fast = open("fast");
        await(fast.atomicLong(NAME).addAndGetAsync(1));
        Quorate slow = overtakenBy(() -> fast.admin().deleteAsync(Kind.ATOMIC_LONG, NAME));

        assertThat(await(slow.admin().deleteAsync(Kind.ATOMIC_LONG, NAME))).isFalse();
    }

    @Test
    void emptyQueuesOfManyShardsTakeSeveralCommits() {
        Quorate client = open("client");
        Key root = ShardOwner.ROOT.child(NAME);
        for (int shard = 0; shard < 260; shard++) {
            client.commitAsync(Commit.builder()
                    .create(root.resolve("owners/" + shard), null)
                    .build());
        }
        await(client.commitAsync(
                Commit.builder().create(root.child("plan"), Bytes.EMPTY).build()));

        assertThat(await(client.admin().deleteAsync(Kind.SHARDS, NAME))).isTrue();
        assertThat(await(client.getAsync(root))).isEmpty();
    }

    @Test
    void idsNeverRepeat() {
        Quorate client = open("client");
        long first = await(client.idGenerator(NAME).nextAsync());
        settle();
        assertThat(await(client.admin().deleteAsync(Kind.ID_GENERATOR, NAME))).isTrue();
        assertThat(await(open("next").idGenerator(NAME).nextAsync())).isGreaterThan(first);

        await(IdGenerator.of(client, NAME, 1_000_000).nextAsync());
        assertRefused(client, Kind.ID_GENERATOR, "floor");
    }

    @Test
    void recipeWithItsOwnCallIsRefused() {
        Admin admin = open("client").admin();
        for (Kind kind : List.of(Kind.CONFIG, Kind.TASK_QUEUE, Kind.LATCH, Kind.CIRCUIT_BREAKER)) {
            assertThatThrownBy(() -> admin.deleteAsync(kind, NAME)).hasMessageContaining("; use ");
        }
    }
}
