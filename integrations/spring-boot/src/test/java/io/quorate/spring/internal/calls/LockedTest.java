package io.quorate.spring.internal.calls;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.LockBusyException;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.lease.TicketLease;
import io.quorate.lock.DistributedLock;
import io.quorate.spi.Backend;
import io.quorate.spring.CurrentLease;
import io.quorate.spring.Locked;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import io.quorate.support.Gate;
import io.quorate.testing.junit.TestEnsemble;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest(
        classes = {LockedTest.Quorum.class, LockedTest.Orders.class},
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {"tenant=acme", "wait=50ms", "quorate.operation-timeout=2s"})
@ImportAutoConfiguration(QuorateAutoConfiguration.class)
@DirtiesContext(classMode = DirtiesContext.ClassMode.AFTER_EACH_TEST_METHOD)
final class LockedTest {

    static class Quorum {

        @Bean
        TestEnsemble ensemble() {
            return TestEnsemble.start(3);
        }

        @Bean
        Backend backend(TestEnsemble quorum) {
            return quorum.ensemble().backend();
        }
    }

    record Order(@Nullable Object id) {}

    static class Orders {

        @Locked(value = "${tenant}/#{#order.id}", waitTime = "${wait}")
        void pay(Order order, Runnable work) {
            work.run();
        }

        @Locked(value = "#{@environment.getProperty('tenant')}/#{#p1}", waitTime = "#{0}", fallback = "busy")
        Object ship(@Nullable LockLease lease, String id) {
            return requireNonNull(lease);
        }

        String busy(String id) {
            return "busy " + id;
        }

        @Locked(value = "brief/#{#p0}", waitTime = "1ns")
        void mark(int id) {}

        @Locked(value = "later/#{#p0}", waitTime = "1ns")
        CompletableFuture<Integer> markLater(int id) {
            return CompletableFuture.completedFuture(id);
        }

        @Locked("stock")
        void count() throws InterruptedException {}
    }

    @Autowired
    private Orders orders;

    @Autowired
    private Quorate quorate;

    @Autowired
    private CurrentLease current;

    @Test
    void busyLockThrowsOrRunsTheFallback() throws InterruptedException {
        for (String id : List.of("42", "a//b/", "#{1}${tenant}", "x".repeat(300))) {
            assertThat(quorate.lock("acme/" + id).tryAcquire()).isPresent();

            assertThatThrownBy(() -> orders.pay(new Order(id), Assertions::fail))
                    .hasMessageContaining("50 ms")
                    .isInstanceOfSatisfying(
                            LockBusyException.class,
                            busy -> assertThat(busy.lockName()).isEqualTo("acme/" + id));
            assertThat(orders.ship(null, id)).isEqualTo("busy " + id);
            assertThat(orders.ship(null, id + "0")).isInstanceOf(LockLease.class);
        }
    }

    @Test
    void annotationNestsWithRunAndTheJavaLock() throws InterruptedException {
        DistributedLock lock = quorate.lock("acme/42");

        lock.run(outer -> orders.pay(new Order(42), () -> {
            assertThat(current.lock().token()).isEqualTo(outer.token());
            assertThat(lock.asJavaLock().tryLock()).isTrue();
        }));

        assertThat(lock.tryAcquire()).as("the Java lock is the last hold").isEmpty();
        lock.asJavaLock().unlock();
        assertThat(lock.view().all()).isEmpty();
    }

    @Test
    void nestedCallSharesTheLease() {
        Runnable work = () -> {
            assertThat(((Lease) orders.ship(null, "42")).token())
                    .isEqualTo(current.lock().token());
            assertThat(current.lock().isHeld()).isTrue();
            ((TicketLease) current.lock()).lose(Lease.LossCause.ENTRY_DELETED);
            assertThatThrownBy(() -> orders.ship(null, "42")).isInstanceOf(OwnershipLostException.class);
        };
        assertThatThrownBy(() -> orders.pay(new Order(42), work))
                .isInstanceOf(OwnershipLostException.class)
                .hasNoSuppressedExceptions();
        assertThatThrownBy(current::lock).hasMessageContaining("no @Locked method");
    }

    @Test
    void failedMethodReleasesTheLock() throws InterruptedException {
        assertThatThrownBy(() -> orders.pay(new Order(42), () -> Assertions.fail("declined")))
                .hasMessage("declined");
        assertThat(quorate.lock("acme/42").tryAcquire()).isPresent();
    }

    @Test
    void interruptEndsTheWait() throws InterruptedException {
        assertThat(quorate.multiLock(List.of("stock", "acme/42")).tryAcquire()).isPresent();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> orders.pay(new Order(42), () -> {})).hasCauseInstanceOf(InterruptedException.class);
        assertThatThrownBy(orders::count).isInstanceOf(InterruptedException.class);
    }

    @Test
    void shortWaitGetsAFreeLock() {
        for (int id = 0; id < 40; id++) {
            orders.mark(id);
            assertThat(orders.markLater(id).join()).isEqualTo(id);
        }
    }

    @Test
    @Gate
    void silentBackendIsNotABusyLock(@Autowired TestEnsemble quorum) {
        quorum.faults().cut(quorate);
        assertThatThrownBy(() -> orders.pay(new Order(42), Assertions::fail))
                .isInstanceOf(TimeoutExceededException.class);

        // Closing a client that is cut off takes seconds.
        quorum.faults().heal();
    }
}
