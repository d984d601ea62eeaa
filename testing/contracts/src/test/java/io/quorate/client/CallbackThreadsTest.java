package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderElectionOptions;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lock.DistributedReadWriteLock.WriteLease;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CallbackThreadsTest {

    @Test
    void threadsAreWaitedForHoweverLongTheLimit() throws InterruptedException {
        CallbackThreads threads = new CallbackThreads("test", (task, delay) -> () -> {});
        threads.callbacks().execute(() -> {});
        threads.shutdown();

        threads.awaitEnd(Duration.ofSeconds(Long.MAX_VALUE));
    }
}
