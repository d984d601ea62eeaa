package io.quorate.testing;

import io.quorate.spi.testing.BackendFixture;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs a contract suite on the model backend, once for each seed of this run. */
@ClassTemplate
public interface OnModel extends BackendFixture.Factory {

    @RegisterExtension
    ModelSeeds SEEDS = new ModelSeeds();

    @Override
    default BackendFixture newFixture() {
        return SEEDS.newFixture();
    }
}
