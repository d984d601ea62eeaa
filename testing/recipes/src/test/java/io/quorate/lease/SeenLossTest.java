package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.recipe.ModelClients;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A lost lease frees its lock 10 seconds after {@code isHeld()} has told the acquiring thread, and only then. */
final class SeenLossTest extends ModelClients {

    enum Kind {
        LOCK,
        WRITE_LOCK,
        SEMAPHORE,
        MULTI_LOCK;

        Acquirable<?> of(Quorate client) {
            return switch (this) {
                case LOCK -> client.lock("a");
                case WRITE_LOCK -> client.readWriteLock("a").writeLock();
                case SEMAPHORE -> client.semaphore("a", 1);
                case MULTI_LOCK -> client.multiLock(List.of("a", "b"));
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void onlyIsHeldOnTheAcquiringThreadStartsTheRelease(Kind kind) throws InterruptedException {
        LockLease lease = kind.of(openAltered()).acquire();
        CompletableFuture<?> rival = kind.of(open("rival")).acquireAsync();
        lose(lease);

        for (Method method : Lease.class.getMethods()) {
            if (method.getParameterCount() == 0 && !method.getName().equals("isHeld")) {
                var unused = catchThrowable(() -> method.invoke(lease));
            }
        }
        assertThat(lease.toString()).contains("LOST");
        assertThat(CompletableFuture.supplyAsync(lease::isHeld, task -> new Thread(task).start())
                        .join())
                .isFalse();
        time().advance(MINUTE);
        assertThat(lease.isHeld()).isFalse();
        time().advance(Duration.ofSeconds(9));
        assertThat(rival).isNotDone();

        time().advance(Duration.ofSeconds(2));
        assertThat(rival).isCompleted();
        assertThat(lease.state()).isEqualTo(Lease.State.LOST);
    }

    @ParameterizedTest
    @EnumSource
    void taskOfRunKeepsItsLockAfterItHasAsked(Kind kind) {
        Acquirable<?> lock = kind.of(openAltered());
        Acquirable<?> ofRival = kind.of(open("rival"));

        assertThatThrownBy(() -> lock.run(lease -> {
                    CompletableFuture<?> rival = ofRival.acquireAsync();
                    lose(lease);
                    assertThat(lease.isHeld()).isFalse();
                    time().advance(MINUTE);
                    assertThat(rival).isNotDone();
                }))
                .isInstanceOf(OwnershipLostException.class);
    }

    private void lose(Lease lease) {
        long now = clients().get(0).context().ticker().nanos();
        altered.put("provenUntilNanos", call -> () -> now);
        assertThat(lease.state()).isEqualTo(Lease.State.LOST);
        altered.clear();
    }
}
