package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Admin;
import io.quorate.AuditRecord;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.job.JobControl;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.support.Full;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests each dialog against a change that happens while it is open. */
@Full
final class PageConflictsTest extends OperatorInBrowser {

    private static final Duration DAY = Duration.ofDays(1);
    private static final String CHANGED = "the state has changed";

    @Test
    void pauseShowsAColleaguesPauseAndAsksAgain() throws Exception {
        JobControl job = openJob();
        openDialog("Pause");
        job.pause("do not <b>resume</b>");

        confirm("report");

        awaitText("dialog[open]", CHANGED, "paused by Ben: do not <b>resume</b>");
        assertThat(job.view().pause().orElseThrow().by()).isEqualTo("Ben");
        confirm("report");
        awaitText("main", "Done: paused report", "paused by Maria");
    }

    @Test
    void runInTheMeantimeDoesNotRefuseAPause() throws Exception {
        JobControl job = openJob();
        openDialog("Pause");
        job.runNow();
        awaitText("tbody", "succeeded");

        confirm("report");

        awaitText("main", "Done: paused report");
    }

    @Test
    void resumeDoesNotEndAPauseThatWasNotSeen() throws Exception {
        JobControl job = openJob();
        job.pause("for a minute");
        openDialog("Resume");
        job.pause("do not resume");

        confirm("report");

        awaitText("dialog[open]", CHANGED, "do not resume");
        assertThat(job.view().pause()).isPresent();
        job.resume();
        confirm("report");
        awaitNothingChanged("is not paused");
    }

    @Test
    void runNowShowsAColleaguesPause() throws Exception {
        JobControl job = openJob();
        openDialog("Run now");
        job.pause("a run corrupts the data");

        confirm("report");

        awaitText("dialog[open]", CHANGED, "a run corrupts the data");
        assertThat(ben().auditLog()).extracting(AuditRecord::action).containsExactly("job pause");
    }

    @Test
    void secondRequestForARunChangesNothing() throws Exception {
        ScheduledJob.builder("report", Schedule.every(DAY))
                .task(run -> {})
                .build(clients.get(0))
                .runNow();
        showToMaria("section=JOB&item=report");

        actAsMaria("Run now", "report");

        awaitNothingChanged("already requested");
    }

    @Test
    void overrideAndItsEndShowAColleaguesOverride() throws Exception {
        showToMaria("section=CIRCUIT_BREAKER&item=payments");
        openDialog("Let all calls pass");
        CircuitBreaker.overrideByName(ben(), "payments", ManualOverride.forcedOpen("charges twice", DAY));

        confirm("payments");

        awaitText("dialog[open]", CHANGED, "charges twice");
        clickWhenShown("//dialog//button[. = 'Cancel']");
        openDialog("End the override");
        CircuitBreaker.overrideByName(ben(), "payments", ManualOverride.forcedOpen("still broken", DAY));
        confirm("payments");
        awaitText("dialog[open]", CHANGED, "still broken");
        assertThat(ben().auditLog()).extracting(AuditRecord::statedOperator).containsOnly("Ben");
        confirm("payments");
        awaitText("main", "Done: ended the override of payments", "still broken");
    }

    @Test
    void endOfAnOverrideOfPermitsShowsTheNewNumber() throws Exception {
        DistributedSemaphore exports = clients.get(0).semaphore("exports", 4);
        exports.setPermits(2);
        showToMaria("section=SEMAPHORE&item=exports");
        openDialog("End the override");
        exports.setPermits(0);

        confirm("exports");

        awaitText("dialog[open]", CHANGED, "0 permits");
        assertThat(exports.permitsOverride()).isPresent();
        confirm("exports");
        awaitText("main", "Done: ended the override");
        assertThat(exports.permitsOverride()).isEmpty();
    }

    @Test
    void waiterThatBecameTheHolderIsNotEvictedUnasked() throws Exception {
        LockLease first = clients.get(0).lock("orders").acquire();
        CompletableFuture<LockLease> second = clients.get(1).lock("orders").acquireAsync();
        showToMaria("section=LOCK&item=orders");
        clickWhenShown("//aside//li[contains(., 'shop-2')]/button");
        enterNameAndReason();
        first.close();
        page().until(second::isDone);

        confirm("orders");

        awaitText("dialog[open]", CHANGED, "shop-2 is a holder", "The next client gets");
        assertThat(second.join().isHeld()).isTrue();
        confirm("orders");
        awaitText("main", "Done: evicted shop-2");
    }

    @Test
    void waiterThatMovedUpIsStillEvicted() throws Exception {
        LockLease first = clients.get(0).lock("orders").acquire();
        CompletableFuture<LockLease> second = clients.get(1).lock("orders").acquireAsync();
        showToMaria("section=LOCK&item=orders");
        awaitText("aside", "shop-2");
        CompletableFuture<LockLease> third = clients.get(2).lock("orders").acquireAsync();
        clickWhenShown("//aside//li[contains(., 'billing-1')]/button");
        enterNameAndReason();
        first.close();
        page().until(second::isDone);

        confirm("orders");

        awaitText("main", "Done: evicted billing-1");
        assertThat(third).isNotCompleted();
    }

    @Test
    void requestToLetGoReachesOnlyAHolderThatWasSeen() throws Exception {
        LockLease first = clients.get(0).lock("orders").acquire();
        showToMaria("section=LOCK&item=orders");
        openDialog("Ask to let go");
        first.close();
        LockLease second = clients.get(1).lock("orders").acquire();

        confirm("orders");

        awaitText("dialog[open]", CHANGED, "held by shop-2");
        assertThat(ben().auditLog()).isEmpty();
        confirm("orders");
        awaitText("main", "Done: asked 1 holder of orders");
        openDialog("Ask to let go");
        second.closeAsync().toCompletableFuture().join();
        confirm("orders");
        awaitNothingChanged("has no holder");
    }

    @Test
    void endOfASessionThatHasEndedChangesNothing() throws Exception {
        clients.get(0).lock("orders").acquire();
        var holder = clients.get(0).lock("orders").view().holder().orElseThrow();
        String session = Long.toHexString(holder.session().value());
        clients.add(Quorate.builder().open(ensemble.backend()));
        inspect(clients.get(4));
        showToMaria("section=SESSIONS&item=" + session);
        openDialog("End this session");
        clients.get(4).admin().endSession(holder.session());

        confirm(session);

        awaitNothingChanged("has already ended");
    }

    private Admin ben() {
        return clients.get(1).admin().asOperator("Ben", "");
    }

    /** Opens the panel of a job, and returns a colleague's control of it. */
    private JobControl openJob() {
        clients.get(0).startJob("report", Schedule.every(DAY), run -> {});
        showToMaria("section=JOB&item=report");
        awaitText("aside", "Pause");
        return JobControl.of(ben(), "report");
    }

    private void awaitNothingChanged(String cause) {
        awaitText("main .notices", "Nothing changed", cause);
        assertThat(text()).doesNotContain("Done");
    }
}
