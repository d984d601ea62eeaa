package io.quorate.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedReadWriteLock.WriteLease;
import io.quorate.recipe.ModelClients;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lease of a writer, before and after its downgrade. */
final class WriteLeaseTest extends ModelClients {

    private static final String NAME = "orders";

    private final List<String> notified = new ArrayList<>();

    @Test
    void writerLearnsOfARequestAndOfItsLoss() throws InterruptedException {
        Quorate client = open("a");
        DistributedReadWriteLock lock = client.readWriteLock(NAME);
        WriteLease writer = lock.writeLock().acquire();
        follow("writer", writer);
        writer.onLost(cause -> notified.add("closed")).close();
        writer.onRevokeRequested(request -> notified.add("closed")).close();
        assertThat(writer.state()).isEqualTo(Lease.State.HELD);
        assertThat(writer.remaining()).isPositive();

        revokeAndEvict(client, lock);

        assertThat(notified).containsExactly("writer is asked", "writer: ENTRY_DELETED");
        assertThat(writer.isHeld()).isFalse();
        assertThatThrownBy(writer::ensureHeld).hasMessageContaining("read-write lock 'orders'");
    }

    @Test
    void downgradedWriterIsReleasedAndNoLongerAffectsTheReader() throws InterruptedException {
        Quorate client = open("a");
        DistributedReadWriteLock lock = client.readWriteLock(NAME);
        WriteLease writer = lock.writeLock().acquire();
        follow("writer", writer);

        LockLease reader = writer.downgrade();
        follow("reader", reader);
        writer.close();
        await(writer.closeAsync());

        assertThat(reader.isHeld()).isTrue();
        assertThat(writer.state()).isEqualTo(Lease.State.RELEASED);
        assertThat(writer.remaining()).isZero();
        assertThatThrownBy(writer::ensureHeld).hasMessageContaining("turned into a lease for reading");
        assertThatThrownBy(writer::downgrade).isInstanceOf(OwnershipLostException.class);
        revokeAndEvict(client, lock);
        assertThat(notified).containsExactly("reader is asked", "reader: ENTRY_DELETED");
    }

    @Test
    void closeAndAnInterruptedDowngradeReleaseTheLock() throws InterruptedException {
        DistributedReadWriteLock lock = open("a").readWriteLock(NAME);
        lock.writeLock().acquire().close();
        WriteLease writer = lock.writeLock().acquire(MINUTE);

        Thread.currentThread().interrupt();
        assertThatThrownBy(writer::downgrade).isInstanceOf(InterruptedException.class);

        assertThat(lock.writeLock().acquire(MINUTE).token()).isGreaterThan(writer.token());
    }

    @Test
    void refusedDowngradeFailsAndReleasesTheLock() throws InterruptedException {
        WriteLease writer = openAltered().readWriteLock(NAME).writeLock().acquire();
        refuse("commit");

        assertThatThrownBy(writer::downgrade).hasMessageContaining("refused by the test");

        assertThat(open("b").readWriteLock(NAME).writeLock().acquire(MINUTE).token())
                .isGreaterThan(writer.token());
    }

    @ParameterizedTest
    @ValueSource(strings = {"cancelled", "completed", "interrupted", "refused"})
    void taskWhoseDowngradeFailsReportsTheLoss(String how) {
        var lock = openAltered().readWriteLock(NAME).writeLock();

        assertThatThrownBy(() -> lock.run(writer -> {
                    follow("writer", writer);
                    switch (how) {
                        case "cancelled" -> writer.downgradeAsync().cancel(false);
                        case "completed" -> writer.downgradeAsync().complete(null);
                        case "interrupted" -> {
                            Thread.currentThread().interrupt();
                            assertThatThrownBy(writer::downgrade).isInstanceOf(InterruptedException.class);
                        }
                        default -> {
                            refuse("commit");
                            assertThatThrownBy(writer::downgrade).hasMessageContaining("refused by the test");
                        }
                    }
                }))
                .isInstanceOf(OwnershipLostException.class)
                .hasMessageContaining("its downgrade failed or was cancelled");

        settle();
        assertThat(notified).containsExactly("writer: DOWNGRADE_FAILED");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writerLearnsOfALossWhileItsDowngradeWaits(boolean isCommitted) throws InterruptedException {
        WriteLease writer = openAltered().readWriteLock(NAME).writeLock().acquire();
        follow("writer", writer);
        CompletableFuture<Void> answer = new CompletableFuture<>();
        altered.put("commit", call -> () -> {
            var result = isCommitted ? (CompletableFuture<?>) call.get() : CompletableFuture.failedFuture(refusal());
            return answer.thenCompose(arrived -> result);
        });
        CompletableFuture<LockLease> reader = writer.downgradeAsync();
        settle();

        Quorate operator = open("b");
        await(operator.admin()
                .evictAsync(operator.readWriteLock(NAME).view().holder().orElseThrow()));
        settle();
        assertThat(notified).containsExactly("writer: ENTRY_DELETED");
        assertThat(writer.state()).isEqualTo(Lease.State.LOST);

        answer.complete(null);
        assertThatThrownBy(() -> await(reader)).isInstanceOf(OwnershipLostException.class);
        assertThat(writer.state()).isEqualTo(Lease.State.LOST);
    }

    @Test
    void interruptedSecondDowngradeLeavesTheReaderAlone() throws InterruptedException {
        WriteLease writer = open("a").readWriteLock(NAME).writeLock().acquire();
        LockLease reader = writer.downgrade();

        Thread.currentThread().interrupt();
        assertThatThrownBy(writer::downgrade).isInstanceOf(InterruptedException.class);

        assertThat(reader.isHeld()).isTrue();
    }

    private void follow(String who, LockLease lease) {
        lease.onRevokeRequested(request -> notified.add(who + " is asked"));
        lease.onLost(cause -> notified.add(who + ": " + cause));
    }

    private void revokeAndEvict(Quorate client, DistributedReadWriteLock lock) throws InterruptedException {
        assertThat(lock.requestRevocation("maintenance")).isOne();
        settle();
        await(client.admin().evictAsync(lock.view().holder().orElseThrow()));
        settle();
    }
}
