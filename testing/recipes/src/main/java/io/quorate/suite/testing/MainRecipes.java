package io.quorate.suite.testing;

import io.quorate.breaker.testing.CircuitBreakerContract;
import io.quorate.config.testing.ConfigContract;
import io.quorate.group.testing.LeaderWatcherContract;
import io.quorate.job.testing.JobDeploymentContract;
import io.quorate.job.testing.ScheduledJobContract;
import io.quorate.leader.testing.LeaderElectionContract;
import io.quorate.leader.testing.LeaderLatchContract;
import io.quorate.lock.testing.LockContract;
import io.quorate.lock.testing.MultiLockContract;
import io.quorate.lock.testing.NestedLockContract;
import io.quorate.lock.testing.ReadWriteLockContract;
import io.quorate.lock.testing.RevocationContract;
import io.quorate.lock.testing.SemaphoreContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.testing.QueueIsolationContract;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs the contracts of locks, leaders, configurations, breakers and jobs on one backend. A subclass creates the
 * fixture. The gate runs them on each backend.
 */
@ExtendWith(ProcessWideTestsRunAlone.class)
public abstract class MainRecipes implements BackendFixture.Factory {

    @Nested
    final class LockSuite extends LockContract implements InSuite {}

    @Nested
    final class ReadWriteLockSuite extends ReadWriteLockContract implements InSuite {}

    @Nested
    final class MultiLockSuite extends MultiLockContract implements InSuite {}

    @Nested
    final class NestedLockSuite extends NestedLockContract implements InSuite {}

    @Nested
    final class SemaphoreSuite extends SemaphoreContract implements InSuite {}

    @Nested
    final class RevocationSuite extends RevocationContract implements InSuite {}

    @Nested
    final class QueueIsolationSuite extends QueueIsolationContract implements InSuite {}

    @Nested
    final class LeaderElectionSuite extends LeaderElectionContract implements InSuite {}

    @Nested
    final class LeaderLatchSuite extends LeaderLatchContract implements InSuite {}

    @Nested
    final class LeaderWatcherSuite extends LeaderWatcherContract implements InSuite {}

    @Nested
    final class ConfigSuite extends ConfigContract implements InSuite {}

    @Nested
    final class CircuitBreakerSuite extends CircuitBreakerContract implements InSuite {}

    @Nested
    final class ScheduledJobSuite extends ScheduledJobContract implements InSuite {}

    @Nested
    final class JobDeploymentSuite extends JobDeploymentContract implements InSuite {}
}
