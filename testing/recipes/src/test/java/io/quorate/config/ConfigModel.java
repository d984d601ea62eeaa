package io.quorate.config;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;

/** Clients of one configuration on the model, in virtual time. */
public abstract class ConfigModel extends RecipeContract {

    protected static final String NAME = "shop";

    protected final ModelFixture model;

    /** Creates a model without delays. */
    protected ConfigModel() {
        this(1, Duration.ZERO);
    }

    /** Creates a model whose delays depend on the seed. */
    protected ConfigModel(long seed) {
        this(seed, Duration.ofMillis(seed % 4 * 3));
    }

    protected ConfigModel(long seed, Duration delay) {
        this.model = new ModelFixture(seed, delay);
    }

    @Override
    public final BackendFixture newFixture() {
        return model;
    }

    protected static ConfigUpdate max(int value) {
        return ConfigUpdate.create().set("max", "" + value);
    }

    protected final void pass(int seconds) {
        model.time().advance(Duration.ofSeconds(seconds));
    }
}
