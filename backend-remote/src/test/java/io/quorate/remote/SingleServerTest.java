package io.quorate.remote;

import io.quorate.Key;
import io.quorate.lock.testing.LockContract;
import io.quorate.recipes.testing.FilledLimit;
import io.quorate.recipes.testing.Limit;
import io.quorate.recipes.testing.RefusalContract;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.support.Full;
import org.junit.jupiter.api.Nested;

/** Locks on a single ZooKeeper server, and the recipes at its limits. */
@Full
final class SingleServerTest {

    @Nested
    final class LockSuite extends LockContract implements OnSingleServer {}

    /** The contract of refusals for a session that owns as many entries as the servers can delete at its end. */
    @Nested
    final class RefusalSuite extends RefusalContract implements OnSingleServer {

        @Override
        public BackendFixture newFixture() {
            return new ZooKeeperFixture(
                    POOL.service(),
                    ZooKeeperFixture.newName(),
                    options -> options.maxRequestBytes(50_000).maxValueBytes(8_000));
        }

        @Override
        protected Limit newLimit() {
            return FilledLimit.OWNED_ENTRIES;
        }
    }

    /** The contract of refusals for a namespace that has reached its hard quota of nodes. */
    @Nested
    final class HardQuotaRefusalSuite extends RefusalContract implements OnSingleServer {

        private final Key namespace = ZooKeeperFixture.newName();

        @Override
        public BackendFixture newFixture() {
            return new ZooKeeperFixture(POOL.service(), namespace, options -> options);
        }

        @Override
        protected Limit newLimit() {
            ZooKeeperServers servers = POOL.service();
            return (fixture, client, room) -> {
                fixture.await(client.context().session());
                String path = namespace.toString() + fixture.namespace();
                servers.setHardQuota(path, 0, -1);
                return () -> servers.setHardQuota(path, -1, -1);
            };
        }
    }
}
