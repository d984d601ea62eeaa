package io.quorate.samples.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.spi.Snapshot;
import io.quorate.testing.junit.Fault;
import io.quorate.testing.junit.Faults;
import io.quorate.testing.junit.QuorateTest;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The job of two instances, on bad days. */
@QuorateTest(members = 3)
class InvoiceJobTest {

    private static final Duration PERIOD = Duration.ofMillis(2);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Quorate observer;

    InvoiceJobTest(Quorate observer) {
        this.observer = observer;
    }

    @BeforeEach
    void everyTestBeginsWithoutInvoices() throws InterruptedException {
        assertThat(observer.get(InvoiceJob.LAST)).isEmpty();
    }

    private long last() throws InterruptedException {
        return observer.get(InvoiceJob.LAST)
                .map(entry -> Long.parseLong(entry.optionalValue().orElseThrow().utf8()))
                .orElse(0L);
    }

    private void awaitProgress() throws InterruptedException {
        long before = last();
        await().atMost(LIMIT).until(() -> last() >= before + 3);
    }

    /** All of it is read as of one revision, so that it need not stand still. */
    private void assertNothingIsMissing() {
        Snapshot invoices = observer.context()
                .session()
                .join()
                .snapshot(Key.of("/invoices"))
                .join();
        Entry last = invoices.entry(InvoiceJob.LAST).orElseThrow();
        long count = Long.parseLong(last.optionalValue().orElseThrow().utf8());
        for (long number = 1; number <= count; number++) {
            assertThat(invoices.entry(InvoiceJob.invoice(number))).isPresent();
        }
        assertThat(invoices.entry(InvoiceJob.invoice(count + 1))).isEmpty();
    }

    @Test
    void oneInstanceIssuesInvoicesAndTheOtherTakesOverWhenItIsClosed(Quorate first, Quorate second)
            throws InterruptedException {
        try (InvoiceJob other = new InvoiceJob(second, PERIOD)) {
            try (InvoiceJob one = new InvoiceJob(first, PERIOD)) {
                one.start();
                awaitProgress();
                other.start();
                awaitProgress();
                assertThat(other.leads()).isFalse();
            }

            await().atMost(LIMIT).until(other::leads);
            awaitProgress();
        }
        assertNothingIsMissing();
    }

    @Test
    void invoicesGoOnWhenTheEnsembleLosesItsLeader(Quorate client, Faults faults) throws InterruptedException {
        try (InvoiceJob job = new InvoiceJob(client, PERIOD)) {
            job.start();
            awaitProgress();

            faults.killLeader();

            awaitProgress();
        }
        assertNothingIsMissing();
    }

    @Test
    void otherInstanceTakesOverWhenTheSessionExpires(Quorate first, Quorate second, Faults faults)
            throws InterruptedException {
        try (InvoiceJob one = new InvoiceJob(first, PERIOD);
                InvoiceJob other = new InvoiceJob(second, PERIOD)) {
            one.start();
            awaitProgress();
            other.start();

            faults.expire(first);

            assertThat(other.leads()).isTrue();
            awaitProgress();
        }
        assertNothingIsMissing();
    }

    @Test
    void pausedInstanceNoLongerLeadsWhenItResumes(Quorate first, Quorate second, Faults faults)
            throws InterruptedException {
        try (InvoiceJob one = new InvoiceJob(first, PERIOD);
                InvoiceJob other = new InvoiceJob(second, PERIOD)) {
            one.start();
            awaitProgress();
            other.start();

            // Its session ends meanwhile, and the other instance takes over.
            try (Fault pause = faults.pause(first)) {
                await().atMost(LIMIT).until(other::leads);
                assertThat(pause.isHealed()).isFalse();
            }

            awaitProgress();
            assertThat(one.leads()).isFalse();
        }
        assertNothingIsMissing();
    }

    @Test
    void nothingIsIssuedWithoutAQuorumAndNothingIsMissingAfterwards(
            EmbeddedEnsemble ensemble, Quorate client, Faults faults) throws InterruptedException {
        try (InvoiceJob job = new InvoiceJob(client, PERIOD)) {
            job.start();
            awaitProgress();

            try (Fault partition = faults.partition(Set.of(1), Set.of(2), Set.of(3))) {
                await().atMost(LIMIT).until(() -> ensemble.leader().isEmpty());
                assertThat(partition.isHealed()).isFalse();
            }

            awaitProgress();
        }
        assertNothingIsMissing();
    }

    @Test
    void invoiceWhoseConfirmationIsLostIsNotIssuedTwice(Quorate client, Faults faults) throws InterruptedException {
        try (LeaderLatch latch = client.leaderLatch("invoices")) {
            latch.start();
            Leadership leadership = latch.await(LIMIT);

            faults.loseReplyAfterCommit(client);
            InvoiceJob.issueNext(client, leadership);
        }
        assertThat(last()).isOne();
        assertNothingIsMissing();
    }

    /** A task can lose its leadership just after it has checked it. */
    @Test
    void guardRefusesTheInvoiceOfAFormerLeader(Quorate client, Faults faults) throws InterruptedException {
        try (LeaderLatch latch = client.leaderLatch("invoices")) {
            latch.start();
            Leadership stale = latch.await(LIMIT);

            faults.expire(client);

            assertThatThrownBy(() -> InvoiceJob.issueNext(client, stale)).isInstanceOf(CommitFailedException.class);
        }
        assertThat(last()).isZero();
    }
}
