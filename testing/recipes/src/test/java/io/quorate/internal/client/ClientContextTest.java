package io.quorate.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Subscription;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.EventLoop;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClientContextTest {

    @Test
    void delayMayBeForEver() {
        ModelFixture model = new ModelFixture(1, Duration.ZERO);
        EventLoop callbacks = model.time().newEventLoop("callbacks");
        RecipeContext context = TestContext.on(model.backend(), model.options("a"), callbacks, callbacks);
        List<String> reported = new ArrayList<>();

        Subscription timer = context.schedule(ChronoUnit.FOREVER.getDuration(), () -> reported.add("it has passed"));

        model.time().advance(Duration.ofHours(1));
        assertThat(reported).isEmpty();
        timer.close();
        model.close();
    }
}
