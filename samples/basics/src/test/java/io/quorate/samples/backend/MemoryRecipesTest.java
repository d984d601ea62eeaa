package io.quorate.samples.backend;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.suite.testing.MainRecipes;
import io.quorate.support.Full;

/** The contracts of the main recipes on the sample backend. */
@Full
final class MemoryRecipesTest extends MainRecipes {

    @Override
    public BackendFixture newFixture() {
        return new MemoryFixture();
    }
}
