package io.quorate.remote.testing;

import static io.quorate.remote.testing.Conditions.await;
import static io.quorate.remote.testing.MeasuredClients.openQuorate;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.job.testing.ManualClock;
import io.quorate.recipe.RecipeRoots;
import io.quorate.support.Gate;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Counts the frames of a run of a scheduled job, on the instance that runs it and on one that waits to lead. */
@Gate
class JobRoundTripsTest {

    private final ManualClock clock = new ManualClock(Instant.parse("2026-01-01T00:00:00Z"));
    private final BlockingQueue<Run> runs = new LinkedBlockingQueue<>();

    /** A run that lasts until the test ends it. */
    private record Run(long token, CompletableFuture<@Nullable Void> end) {}

    @Test
    void runCostsFourWrites() throws Exception {
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperProxy proxy = ZooKeeperProxy.start(servers.leaderAddress());
                ZooKeeperProxy proxyOfNext = ZooKeeperProxy.start(servers.leaderAddress());
                Quorate client = openQuorate(proxy.connectString());
                Quorate nextClient = openQuorate(proxyOfNext.connectString());
                ScheduledJob job = job(client)) {
            job.start();
            awaitTerm(job, 0);
            await().until(() -> job.view().nextDueAt().isPresent());
            // The first run creates what later ones find.
            clock.advance(Duration.ofMinutes(1));
            Run first = take();
            first.end.complete(null);
            awaitTerm(job, first.token);
            ScheduledJob next = job(nextClient);
            next.start();
            awaitWaiting(next);

            Recording claiming = proxy.startCounting();
            clock.advance(Duration.ofMinutes(1));
            Run run = take();
            Counts claimed = claiming.stop();
            delayRelease(proxy, proxyOfNext);
            Recording ending = proxy.startCounting();
            Recording waiting = proxyOfNext.startCounting();
            run.end.complete(null);
            awaitTerm(next, run.token);
            awaitWaiting(job);
            Counts ended = ending.stop();
            Counts waited = waiting.stop();

            // The claim, and the reading of what it has changed, which may leave before the reply to the claim has
            // arrived.
            assertThat(claimed.writes()).as(claimed.toString()).isOne();
            assertThat(claimed.roundTrips()).as(claimed.toString()).isBetween(1, 2);
            // The end is recorded, the ticket is removed, and another one is taken.
            assertThat(ended.writes()).as(ended.toString()).isEqualTo(3);
            assertThat(ended.requests()).as(ended.toString()).isLessThanOrEqualTo(7);
            // Each change of the entry is read once.
            assertThat(waited.writes()).as(waited.toString()).isZero();
            assertThat(waited.requests()).as(waited.toString()).isLessThanOrEqualTo(2);
        }
    }

    /**
     * Holds the removal of the leader's ticket back until the next instance has read the end of the run. The two race
     * otherwise. If the removal wins, the next instance decides on the old entry and repeats one refused commit.
     */
    private static void delayRelease(ZooKeeperProxy proxy, ZooKeeperProxy proxyOfNext) {
        CompletableFuture<Frame> read = new CompletableFuture<>();
        proxyOfNext.observeRequests(request -> {
            if (namesKeyBelow(request, RecipeRoots.JOBS)) {
                read.complete(request);
            }
        });
        AtomicBoolean isRecorded = new AtomicBoolean();
        proxy.observeRequests(request -> {
            if (namesKeyBelow(request, RecipeRoots.JOBS)) {
                isRecorded.set(true);
            } else if (isRecorded.get() && namesKeyBelow(request, RecipeRoots.JOB_QUEUES)) {
                await().until(read::isDone);
                proxyOfNext.awaitQuiet();
            }
        });
    }

    private static boolean namesKeyBelow(Frame request, Key root) {
        return request.paths().stream().anyMatch(path -> path.contains(root + "/"));
    }

    private ScheduledJob job(Quorate client) {
        return ScheduledJob.builder("report", Schedule.every(Duration.ofMinutes(1)))
                .asyncTask(run -> {
                    Run begun = new Run(run.token(), new CompletableFuture<>());
                    runs.add(begun);
                    return begun.end;
                })
                .clock(clock)
                .build(client);
    }

    private Run take() throws InterruptedException {
        return requireNonNull(runs.poll(20, TimeUnit.SECONDS), "a run");
    }

    private static void awaitTerm(ScheduledJob job, long after) {
        await().until(() ->
                job.leadership().filter(term -> term.token() > after).isPresent());
    }

    private static void awaitWaiting(ScheduledJob job) {
        await().until(() -> job.isWaiting());
    }
}
