package io.quorate.job;

import io.quorate.job.testing.JobDeploymentContract;
import io.quorate.job.testing.ScheduledJobContract;
import io.quorate.testing.OnModel;
import org.junit.jupiter.api.Nested;

/** The contracts of scheduled jobs on the model backend. */
final class ModelJobContractTest {

    @Nested
    final class JobDeploymentSuite extends JobDeploymentContract implements OnModel {}

    @Nested
    final class ScheduledJobSuite extends ScheduledJobContract implements OnModel {}
}
