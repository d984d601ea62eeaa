package io.quorate.recipes.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.AccessDeniedException;
import io.quorate.Admin;
import io.quorate.AuditRecord;
import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.Quorate;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.job.JobControl;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.Contender;
import io.quorate.queue.TaskQueue;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The promises of the audit log on each backend. */
public abstract class AuditContract extends RecipeContract {

    private static final Key OPERATORS = AuditLog.ROOT.child("operators");

    private Contender holder(Quorate client, String lock) {
        await(client.lock(lock).acquireAsync());
        return await(client.lock(lock).viewAsync()).holder().orElseThrow();
    }

    private List<AuditRecord> records(Quorate client) {
        catchUp(client);
        return await(client.admin().auditLogAsync());
    }

    private List<Entry> stored(Quorate client) {
        return await(session(client).snapshot(AuditLog.ROOT)).entries().stream()
                .filter(entry -> entry.optionalValue().map(Bytes::size).orElse(0) > 0)
                .toList();
    }

    private static Admin ana(Quorate client) {
        return client.admin().asOperator("ana", "it hangs");
    }

    private void fill(Quorate client, Key parent) {
        for (int from = 0; from < AuditLog.MAX_RECORDS; from += 50) {
            Commit.Builder commit = Commit.builder();
            IntStream.range(from, from + 50)
                    .forEach(i -> commit.create(parent.child("000000000000-" + i), Bytes.utf8("?")));
            await(client.commitAsync(commit.build()));
        }
    }

    @Test
    void onlyAnEvictionThatHappensLeavesARecord() {
        Quorate tool = open("tool");
        Contender holder = holder(open("shop"), "orders");

        assertThat(await(ana(tool).evictAsync(holder))).isTrue();
        assertThat(await(ana(tool).evictAsync(holder))).isFalse();

        assertThat(records(tool))
                .containsExactly(new AuditRecord(
                        stored(tool).get(0).createdAt().truncatedTo(ChronoUnit.MILLIS),
                        "ana",
                        "tool",
                        "evict",
                        "/locks/orders",
                        "shop with token " + holder.token(),
                        "it hangs"));
    }

    @Test
    void recordIsInTheCommitOfItsActionAndHasNoValue() {
        Quorate tool = open("tool");
        await(ConfigPublisher.of(ana(tool), "shop")
                .publishAsync(ConfigUpdate.create().set("url", "s3cret")));

        Entry record = stored(tool).get(0);
        assertThat(await(session(tool).snapshot(RecipeRoots.CONFIGS)).entries())
                .extracting(Entry::modRevision)
                .contains(record.createRevision());
        assertThat(record.optionalValue().orElseThrow().utf8())
                .contains("revision 1")
                .doesNotContain("s3cret");
    }

    @Test
    void lostReplyLeavesOneRecord() {
        fixture().require(FaultKind.LOSE_REPLY);
        Backend losing = AlteredBackend.intercepting(fixture().backend(), (target, method, arguments, call) -> {
            if (method.equals("commit")) {
                fixture().loseNextReply((Session) target);
            }
            return call.get();
        });
        Quorate shop = open("shop");

        assertThat(await(ana(open(losing, options("tool"))).evictAsync(holder(shop, "orders"))))
                .isTrue();
        assertThat(records(shop)).hasSize(1);
    }

    @Test
    void concurrentOperatorsSucceedOnAFullLog() {
        List<Quorate> tools = List.of(open("one"), open("two"));
        Quorate shop = open("shop");
        fill(shop, OPERATORS);
        List<Contender> holders =
                IntStream.range(0, 7).mapToObj(i -> holder(shop, "lock-" + i)).toList();

        List<CompletableFuture<Boolean>> evictions = IntStream.range(0, 6)
                .mapToObj(i -> ana(tools.get(i % 2)).evictAsync(holders.get(i)))
                .toList();
        evictions.forEach(eviction -> assertThat(await(eviction)).isTrue());
        catchUp(shop);
        await(ana(shop).evictAsync(holders.get(6)));

        assertThat(records(shop))
                .hasSize(AuditLog.MAX_RECORDS)
                .filteredOn(record -> record.action().equals("evict"))
                .hasSize(7);
    }

    @Test
    void restoredOldRecordsAreDeletedBeforeNewerOnes() {
        Quorate shop = open("shop");
        await(ana(shop).evictAsync(holder(shop, "first")));
        fill(shop, OPERATORS);

        await(ana(shop).evictAsync(holder(shop, "second")));

        assertThat(records(shop)).extracting(AuditRecord::target).contains("/locks/first", "/locks/second");
    }

    @Test
    void applicationDisplacesNoRecordOfAnOperator() {
        Quorate shop = open("shop");
        await(ana(shop).evictAsync(holder(shop, "first")));
        fill(shop, AuditLog.ROOT.child("applications"));

        await(shop.admin().evictAsync(holder(shop, "second")));

        assertThat(records(shop))
                .hasSize(AuditLog.MAX_RECORDS + 1)
                .extracting(AuditRecord::target)
                .contains("/locks/first", "/locks/second");
    }

    @Test
    void routineWorkOfAnApplicationNeverTouchesTheLog() {
        Backend strict = AlteredBackend.intercepting(
                fixture().backend(),
                (target, method, arguments, call) ->
                        arguments.toString().contains(AuditLog.ROOT.name()) ? new CompletableFuture<>() : call.get());

        doRoutineWork(open(strict, options("shop")));

        assertThat(records(open("tool"))).isEmpty();
    }

    @Test
    void routineWorkOfAnOperatorIsRecorded() {
        Quorate tool = open("tool", options -> options.operator("ana", ""));

        doRoutineWork(tool);

        assertThat(records(tool))
                .extracting(AuditRecord::action)
                .containsExactlyInAnyOrder(
                        "config publish",
                        "job run",
                        "semaphore set",
                        "semaphore clear",
                        "ask to release",
                        "latch reset",
                        "task put back",
                        "task delete");
    }

    private void doRoutineWork(Quorate client) {
        await(client.configPublisher("shop").publishAsync(ConfigUpdate.create().set("limit", "1")));
        JobControl job = ScheduledJob.builder("report", Schedule.every(Duration.ofDays(1)))
                .task(run -> {})
                .build(client);
        await(job.runNowAsync());
        await(client.semaphore("pool", 1).setPermitsAsync(3));
        await(client.semaphore("pool", 1).clearOverrideAsync());
        holder(client, "orders");
        await(client.lock("orders").requestRevocationAsync("please"));
        DistributedCountDownLatch latch = DistributedCountDownLatch.of(client, "ready", 2);
        await(latch.countDownAsync("a"));
        await(latch.resetAsync());
        TaskQueue mails = TaskQueue.builder("mails").build(client);
        await(mails.putAsync(Bytes.utf8("hello")));
        await(mails.putBackAsync(await(mails.viewAsync()).waiting().get(0)));
        await(mails.deleteAsync(await(mails.viewAsync()).waiting().get(0)));
    }

    @Test
    void refusedRecordDoesNotPreventAnEviction() {
        Quorate shop = open("shop");
        for (RuntimeException refusal : List.of(
                new BackendUnavailableException(BackendUnavailableException.Reason.STORAGE_FULL, "full", null),
                new AccessDeniedException("denied", null))) {
            Backend refusing = AlteredBackend.intercepting(
                    fixture().backend(),
                    (target, method, arguments, call) -> method.equals("commit")
                                    && arguments.get(0) instanceof Commit commit
                                    && commit.ops().stream().anyMatch(Op.Create.class::isInstance)
                            ? CompletableFuture.failedFuture(refusal)
                            : call.get());

            assertThat(await(ana(open(refusing, options("tool")))
                            .evictAsync(holder(shop, "lock-" + refusal.getMessage()))))
                    .isTrue();
        }
    }

    @Test
    void damagedParentDoesNotPreventAnEviction() {
        Quorate shop = open("shop");
        await(shop.commitAsync(Commit.builder().createOwned(OPERATORS, null).build()));

        assertThat(await(ana(shop).evictAsync(holder(shop, "orders")))).isTrue();
    }

    @Test
    void foreignAndLongRecordsAreEscapedAndCut() {
        Quorate shop = open("shop");
        await(shop.commitAsync(Commit.builder()
                .create(OPERATORS.child("999999999999-a"), Bytes.utf8("quorate audit record 2\naction=new\n"))
                .create(OPERATORS.child("b"), Bytes.utf8("quorate audit record 1\naction=\u001b[2J\ntime=x\n"))
                .build()));

        await(shop.admin().asOperator("a\naction=none", "€".repeat(100_000)).evictAsync(holder(shop, "orders")));

        assertThat(records(shop))
                .extracting(AuditRecord::action)
                .containsExactlyInAnyOrder("unreadable", "\\u001b[2J", "evict");
        assertThat(stored(shop))
                .allMatch(entry -> entry.optionalValue().orElseThrow().size() < 1024);
    }
}
