package io.quorate.samples.backend;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.suite.testing.OtherRecipes;
import io.quorate.support.Full;

/** The contracts of the other recipes on the sample backend. */
@Full
final class MemoryOtherRecipesTest extends OtherRecipes {

    @Override
    public BackendFixture newFixture() {
        return new MemoryFixture();
    }
}
