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
    final class LockSuite extends LockContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }

    @Nested
    final class ReadWriteLockSuite extends ReadWriteLockContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }

    @Nested
    final class MultiLockSuite extends MultiLockContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }

    @Nested
    final class SemaphoreSuite extends SemaphoreContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }

    @Nested
    final class RevocationSuite extends RevocationContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }

    @Nested
    final class QueueIsolationSuite extends QueueIsolationContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }

    @Nested
    final class LeaderElectionSuite extends LeaderElectionContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }

    @Nested
    final class LeaderLatchSuite extends LeaderLatchContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }

    @Nested
    final class LeaderWatcherSuite extends LeaderWatcherContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }

    @Nested
    final class ConfigSuite extends ConfigContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }

    @Nested
    final class CircuitBreakerSuite extends CircuitBreakerContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }

    @Nested
    final class ScheduledJobSuite extends ScheduledJobContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }

    @Nested
    final class JobDeploymentSuite extends JobDeploymentContract {
        @Override
        public BackendFixture newFixture() {
            return MainRecipes.this.newFixture();
        }
    }
}
