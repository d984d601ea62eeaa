package io.quorate.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.recipe.ModelClients;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.EventLoop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The writes of a job to its entry. */
final class JobRequestsTest extends ModelClients {

    private final ScheduledJob.Builder builder = ScheduledJob.builder("report", Schedule.every(MINUTE))
            .clock(() -> Instant.ofEpochSecond(1))
            .asyncTask(CompletableFuture::completedFuture);

    @Test
    void jobIsDegradedWhileTheBackendRefusesItsEntry() {
        ScheduledJob job = builder.build(openAltered());
        refuse("commit");
        job.start();
        settle();
        assertThat(job.state()).isEqualTo(RecipeState.DEGRADED);
        assertThat(job.lastFailure()).containsInstanceOf(BackendUnavailableException.class);

        altered.clear();
        time().advance(Duration.ofSeconds(1));

        assertThat(job.state()).isEqualTo(RecipeState.ACTIVE);
    }

    @Test
    void eventLoopNeverCallsTheUsersClock() {
        // A clock that blocks there would stop all recipes of the client.
        Quorate client = open("client");
        EventLoop loop = session(client).eventLoop();
        List<Boolean> onEventLoop = new ArrayList<>();
        ScheduledJob job = builder.clock(() -> {
                    onEventLoop.add(loop.inEventLoop());
                    return Instant.EPOCH;
                })
                .build(client);
        job.start();
        settle();

        await(job.pauseAsync("a test"));
        await(job.resumeAsync());
        await(job.runNowAsync());

        assertThat(onEventLoop).containsOnly(false);
    }

    @Test
    void changeOfAJobThatNeverStartedIsRefused() {
        builder.build(open("instance")).start();
        settle();
        JobControl misspelt = open("operator").job("reprot");

        for (CompletableFuture<Void> change :
                List.of(misspelt.pauseAsync("a test"), misspelt.resumeAsync(), misspelt.runNowAsync())) {
            assertThatThrownBy(() -> await(change))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("reprot");
        }
        assertThat(await(misspelt.viewAsync()).revision()).isZero();
    }

    @Test
    void clientControlsItsJobBeforeTheJobHasAnEntry() {
        Quorate client = open("instance");
        ScheduledJob job = builder.build(client);
        // No instance leads, so none creates the entry.
        job.setEligible(false);
        job.start();

        await(client.job("report").pauseAsync("a test"));

        assertThat(await(job.viewAsync()).pause()).isPresent();
    }

    @Test
    void changeWaitsForAJobThatAnotherClientIsStarting() {
        CompletableFuture<Void> paused = open("operator").job("report").pauseAsync("a test");
        time().advance(Duration.ofMillis(100));
        ScheduledJob job = builder.build(open("instance"));
        job.start();

        await(paused);

        assertThat(await(job.viewAsync()).pause()).isPresent();
    }

    @Test
    void closingTheClientEndsTheWaitForAnUnknownJob() {
        Quorate operator = open("operator");
        CompletableFuture<Void> paused = operator.job("reprot").pauseAsync("a test");
        time().advance(Duration.ofMillis(100));
        assertThat(paused).isNotDone();

        await(operator.closeAsync());

        assertThat(paused).isCompletedExceptionally();
    }
}
