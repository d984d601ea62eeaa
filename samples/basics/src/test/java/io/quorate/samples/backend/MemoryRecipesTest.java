package io.quorate.samples.backend;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.suite.testing.AllContracts;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** All contracts on the sample backend. They wait in real time for minutes, so they run only on request. */
@EnabledIfSystemProperty(named = "allContracts", matches = "true")
final class MemoryRecipesTest extends AllContracts {

    @Override
    public BackendFixture newFixture() {
        return new MemoryFixture();
    }
}
