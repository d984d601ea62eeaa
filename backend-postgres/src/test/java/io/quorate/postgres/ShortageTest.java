package io.quorate.postgres;

import io.quorate.suite.testing.ShortageContract;
import io.quorate.support.Full;
import java.util.Set;

@Full
final class ShortageTest extends ShortageContract implements OnPostgres {
    @Override
    protected Set<String> threadsOfEachBackend() {
        return Set.of("quorate-postgres-notifications");
    }
}
