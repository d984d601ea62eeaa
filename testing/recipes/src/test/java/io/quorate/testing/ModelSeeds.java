package io.quorate.testing;

import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Repeats a test class for each of {@link Seeds#ofContracts()}. The seed decides the random delays of the model. */
public final class ModelSeeds implements ClassTemplateInvocationContextProvider {

    private long current;

    ModelSeeds() {}

    /** Returns the seed of the running test. */
    public long current() {
        return current;
    }

    ModelFixture newFixture() {
        return new ModelFixture(current, Duration.ofMillis(current % 4 * 3));
    }

    @Override
    public boolean supportsClassTemplate(ExtensionContext context) {
        return true;
    }

    @Override
    public Stream<ClassTemplateInvocationContext> provideClassTemplateInvocationContexts(ExtensionContext context) {
        return Seeds.ofContracts().mapToObj(this::invocation);
    }

    private ClassTemplateInvocationContext invocation(long seed) {
        return new ClassTemplateInvocationContext() {
            @Override
            public String getDisplayName(int index) {
                return "seed " + seed;
            }

            @Override
            public List<Extension> getAdditionalExtensions() {
                BeforeEachCallback choose = context -> current = seed;
                return List.of(choose);
            }
        };
    }
}
