package io.quorate.remote;

import io.quorate.Key;
import io.quorate.lock.testing.LockContract;
import io.quorate.recipes.testing.CallbackExecutorContract;
import io.quorate.recipes.testing.CatalogContract;
import io.quorate.recipes.testing.EntryWatcherContract;
import io.quorate.recipes.testing.FilledLimit;
import io.quorate.recipes.testing.FinishedLeaseContract;
import io.quorate.recipes.testing.FirstUseContract;
import io.quorate.recipes.testing.HandleContract;
import io.quorate.recipes.testing.Limit;
import io.quorate.recipes.testing.RefusalContract;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.support.Full;
import io.quorate.testing.GrowthContract;
import io.quorate.text.testing.ForeignTextContract;
import org.junit.jupiter.api.Nested;

/** The contracts of recipes that need no failover, on a single ZooKeeper server. */
@Full
final class SingleServerRecipesTest {

    @Nested
    final class LockSuite extends LockContract implements OnSingleServer {}

    @Nested
    final class CallbackExecutorSuite extends CallbackExecutorContract implements OnSingleServer {}

    @Nested
    final class CatalogSuite extends CatalogContract implements OnSingleServer {}

    @Nested
    final class EntryWatcherSuite extends EntryWatcherContract implements OnSingleServer {}

    @Nested
    final class FinishedLeaseSuite extends FinishedLeaseContract implements OnSingleServer {}

    @Nested
    final class ForeignTextSuite extends ForeignTextContract implements OnSingleServer {}

    @Nested
    final class HandleSuite extends HandleContract implements OnSingleServer {}

    @Nested
    final class GrowthSuite extends GrowthContract implements OnSingleServer {}

    /** The contract of refusals for a session that owns as many entries as the servers can delete at its end. */
    @Nested
    final class RefusalSuite extends RefusalContract {

        @Override
        public BackendFixture newFixture() {
            return new ZooKeeperFixture(
                    SharedServers.servers(1),
                    ZooKeeperFixture.newName(),
                    options -> options.maxRequestBytes(50_000).maxValueBytes(8_000));
        }

        @Override
        protected Limit newLimit() {
            return FilledLimit.OWNED_ENTRIES;
        }
    }

    @Nested
    final class FirstUseSuite extends FirstUseContract implements OnSingleServer {}

    /** The contract of refusals for a namespace that has reached its hard quota of nodes. */
    @Nested
    final class HardQuotaRefusalSuite extends RefusalContract {

        private final ZooKeeperServers servers = SharedServers.servers(1);
        private final Key namespace = ZooKeeperFixture.newName();

        @Override
        public BackendFixture newFixture() {
            return new ZooKeeperFixture(servers, namespace, options -> options);
        }

        @Override
        protected Limit newLimit() {
            return (fixture, client, room) -> {
                fixture.await(client.session());
                String path = namespace.toString() + fixture.namespace();
                servers.setHardQuota(path, 0, -1);
                return () -> servers.setHardQuota(path, -1, -1);
            };
        }
    }
}
