package io.quorate.recipes;

import io.quorate.recipes.testing.ImposedLimit;
import io.quorate.recipes.testing.Limit;
import io.quorate.recipes.testing.RefusalContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Gate;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The contract of refusals on the model backend, with each kind of limit that the real backends have. */
@ParameterizedClass
@EnumSource(ImposedLimit.Kind.class)
@Gate
final class ModelRefusalContractTest extends RefusalContract {

    private final ImposedLimit.Kind kind;

    ModelRefusalContractTest(ImposedLimit.Kind kind) {
        this.kind = kind;
    }

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(1));
    }

    @Override
    protected Limit newLimit() {
        return new ImposedLimit(kind);
    }
}
