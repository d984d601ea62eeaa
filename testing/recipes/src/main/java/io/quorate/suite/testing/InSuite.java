package io.quorate.suite.testing;

import io.quorate.spi.testing.BackendFixture;
import java.util.List;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Lets a nested contract take its fixtures from the instance of the enclosing class. */
interface InSuite extends BackendFixture.Factory {

    /** The enclosing instance of the test that runs on this thread. */
    ThreadLocal<BackendFixture.Factory> SUITE = new ThreadLocal<>();

    @RegisterExtension
    BeforeEachCallback FIND_SUITE = context -> {
        List<Object> enclosing = context.getRequiredTestInstances().getEnclosingInstances();
        SUITE.set((BackendFixture.Factory) enclosing.get(enclosing.size() - 1));
    };

    @Override
    default BackendFixture newFixture() {
        return SUITE.get().newFixture();
    }
}
