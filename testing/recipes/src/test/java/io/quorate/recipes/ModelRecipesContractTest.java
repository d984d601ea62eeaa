package io.quorate.recipes;

import io.quorate.recipes.testing.AuditContract;
import io.quorate.recipes.testing.CallbackExecutorContract;
import io.quorate.recipes.testing.CatalogContract;
import io.quorate.recipes.testing.ChildrenContract;
import io.quorate.recipes.testing.EntryWatcherContract;
import io.quorate.recipes.testing.FinishedLeaseContract;
import io.quorate.recipes.testing.FirstStateContract;
import io.quorate.recipes.testing.FirstUseContract;
import io.quorate.testing.OnModel;
import org.junit.jupiter.api.Nested;

/** The contracts of all recipes together on the model backend. */
final class ModelRecipesContractTest {

    @Nested
    final class CallbackExecutorSuite extends CallbackExecutorContract implements OnModel {

        @Override
        protected long seed() {
            return SEEDS.current();
        }
    }

    @Nested
    final class AuditSuite extends AuditContract implements OnModel {}

    @Nested
    final class CatalogSuite extends CatalogContract implements OnModel {}

    @Nested
    final class EntryWatcherSuite extends EntryWatcherContract implements OnModel {}

    @Nested
    final class ChildrenSuite extends ChildrenContract implements OnModel {}

    @Nested
    final class FinishedLeaseSuite extends FinishedLeaseContract implements OnModel {}

    @Nested
    final class FirstStateSuite extends FirstStateContract implements OnModel {}

    @Nested
    final class FirstUseSuite extends FirstUseContract implements OnModel {}
}
