package io.quorate.queue;

import io.quorate.queue.testing.TaskDeliveryContract;
import io.quorate.queue.testing.TaskQueueContract;
import io.quorate.testing.OnModel;
import org.junit.jupiter.api.Nested;

/** The contracts of task queues on the model backend. */
final class ModelTaskQueueContractTest {

    @Nested
    final class TaskDeliverySuite extends TaskDeliveryContract implements OnModel {}

    @Nested
    final class TaskQueueSuite extends TaskQueueContract implements OnModel {}
}
