package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.internal.client.TestContext;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderElection;
import io.quorate.recipe.ModelClients;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RunningTasks;
import io.quorate.spi.Session;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the warnings that tell an operator about a lost or forgotten lease. */
final class LeaseLogTest extends ModelClients {

    private final PrintStream standardError = System.err;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();

    @BeforeEach
    void captureLog() {
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void restoreLog() {
        System.setErr(standardError);
    }

    @Test
    void onlyAnUnwantedLossIsLogged() throws InterruptedException {
        Quorate client = open("a");
        client.lock("released").acquire().close();
        LockLease lost = client.lock("expired").acquire();
        Session session = session(client);
        fixture().expire(session);
        time().advance(MINUTE);
        client.lock("closed").acquire();
        await(client.closeAsync());

        assertThat(log.toString(StandardCharsets.UTF_8))
                .contains("Lost lock 'expired' under token " + lost.token(), "Session " + session.id() + " has expired")
                .containsOnlyOnce("has expired")
                .doesNotContain("'released'", "'closed'");
    }

    @Test
    void clockThatIsBehindIsLoggedEveryTenMinutes() {
        for (Duration offset : List.of(Duration.ZERO, Duration.ofHours(-1))) {
            Quorate client = open("a" + offset.toHours());
            ScheduledJob.builder("report", Schedule.every(MINUTE))
                    .clock(InstantSource.offset(client.context().clock(), offset))
                    .asyncTask(CompletableFuture::completedFuture)
                    .build(client)
                    .start();
        }

        time().advance(Duration.ofHours(1));

        assertThat(log.toString(StandardCharsets.UTF_8).lines())
                .filteredOn(line -> line.contains("Compare the clocks"))
                .hasSize(6);
    }

    @Test
    void threadThatWaitsForItsOwnLeaseIsLoggedOnce() throws InterruptedException {
        Quorate client = open("a");
        client.lock("own").acquire();
        await(client.lock("foreign").acquireAsync());
        LockLease passedOn = client.lock("passed-on").acquire();
        time().after(Duration.ofSeconds(2), passedOn::closeAsync);

        for (String name : List.of("passed-on", "own", "own", "foreign")) {
            client.lock(name).tryAcquire(MINUTE).ifPresent(LockLease::close);
        }

        assertThat(log.toString(StandardCharsets.UTF_8))
                .containsOnlyOnce("has waited 3 s for lock 'own': this thread has acquired it before")
                .doesNotContain("'foreign'", "'passed-on'");
    }

    @Test
    void workThatLongOutlastsItsCallerIsLoggedOnce() {
        Quorate client = open("a");
        CompletableFuture<String> brief = new CompletableFuture<>();
        List<CompletableFuture<String>> givenUp = List.of(
                client.lock("hung").callAsync(lease -> new CompletableFuture<>()),
                client.lock("brief").callAsync(lease -> brief));
        client.lock("awaited").callAsync(lease -> new CompletableFuture<>());
        settle();

        givenUp.forEach(result -> result.cancel(true));
        time().advance(Duration.ofSeconds(1));
        brief.complete("done");
        time().advance(MINUTE);

        assertThat(linesWith("its caller gave up"))
                .singleElement()
                .asString()
                .contains("lock 'hung'", "StoppableFuture");
    }

    @Test
    void lostLeaseThatStaysOpenIsLoggedOnce() throws InterruptedException {
        Quorate client = open("a");
        TicketLease open = (TicketLease) client.lock("open").acquire();
        TicketLease closed = (TicketLease) client.lock("closed").acquire();

        open.lose(Lease.LossCause.DEADLINE_PASSED);
        closed.lose(Lease.LossCause.DEADLINE_PASSED);
        time().advance(Duration.ofSeconds(5));
        closed.close();
        time().advance(MINUTE);

        assertThat(linesWith("is still open")).singleElement().asString().contains("lock 'open'", "quorate evict");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void jobThatIsCutShortIsLoggedOnceWithTheSetting(boolean obeys) {
        Quorate client = open("a");
        ScheduledJob.builder("report", Schedule.every(MINUTE))
                .asyncTask(run -> {
                    CompletableFuture<Void> end = new CompletableFuture<>();
                    if (obeys) {
                        run.onStop(() -> end.cancel(false));
                    }
                    return end;
                })
                .build(client)
                .start();
        time().advance(MINUTE.plusSeconds(1));

        await(client.closeAsync());

        assertThat(linesWith("'report'")).singleElement().asString().contains("WARN", "closeTimeout");
    }

    @Test
    void closingClientWaitsForTheRunOfAClosedJob() {
        Quorate client = open("a");
        CompletableFuture<Void> work = new CompletableFuture<>();
        ScheduledJob job = ScheduledJob.builder("report", Schedule.every(MINUTE))
                .asyncTask(run -> work)
                .build(client);
        job.start();
        time().advance(MINUTE.plusSeconds(1));
        job.closeAsync();
        time().advance(MINUTE);

        CompletableFuture<Void> closed = client.closeAsync();
        time().advance(Duration.ofSeconds(9));
        assertThat(closed).isNotDone();
        work.complete(null);
        await(closed);

        assertThat(linesWith("operationTimeout")).isEmpty();
    }

    @Test
    void closingClientGivesUpOnAnotherThreadsLease() {
        Quorate client = open("a");
        CompletableFuture<Void> work = new CompletableFuture<>();
        Thread holder = new Thread(work::join);
        holder.start();
        RunningTasks.of(client.context()).addLease("lock 'slow'", holder, () -> {});
        RunningTasks.of(client.context()).addLease("lock 'own'", Thread.currentThread(), () -> {});
        RunningTasks.of(client.context()).addLease("lock 'orphan'", new Thread(() -> {}), () -> {});

        CompletableFuture<Void> closed = client.closeAsync().whenComplete((done, never) -> work.complete(null));
        time().advance(Duration.ofSeconds(4));
        assertThat(closed).isNotDone();
        time().advance(Duration.ofSeconds(2));
        assertThat(closed).isDone();

        assertThat(linesWith("lock '")).singleElement().asString().contains("'slow'", "half of the operationTimeout");
    }

    @Test
    void failureOfAStoppingTaskIsLoggedUnlessItIsTheInterrupt() {
        RecipeContext client = TestContext.on(
                fixture().backend(),
                fixture().options("a"),
                time().newEventLoop("callbacks"),
                time().newEventLoop("tasks"));
        for (Exception failure :
                List.of(new SQLException("rollback failed"), new IllegalStateException(new InterruptedException()))) {
            LeaderElection.builder("billing")
                    .task(term -> {
                        term.stepDown();
                        throw failure;
                    })
                    .requeue(LeaderElection.Requeue.NEVER)
                    .build(client)
                    .start();
        }
        time().advance(MINUTE);
        await(TestContext.close(client));

        assertThat(linesWith("failed while it was stopping")).hasSize(1);
        assertThat(linesWith("Exception")).singleElement().asString().contains("rollback failed");
    }

    private List<String> linesWith(String text) {
        return log.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.contains(text))
                .toList();
    }
}
