package io.quorate.lock;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.QueueIsolationContract;
import java.time.Duration;

/** Names and queues are independent on the model backend. */
final class ModelQueueIsolationContractTest extends QueueIsolationContract {

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(3));
    }
}
