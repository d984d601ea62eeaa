package io.quorate.config.internal.watching;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.Subscription;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Ticker;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.VirtualEventLoop;
import io.quorate.support.Gate;
import io.quorate.testing.ThrowingOnce;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The user's scheduler throws once, at a random moment. {@code UserCodeTest} covers the other code of the user. */
@Gate
final class ThrowingSchedulerTest {

    record Limit(int max) {}

    @Test
    void nextValidRevisionArrivesAfterTheSchedulerThrew() {
        for (long seed = 1; seed <= 25; seed++) {
            ModelFixture model = new ModelFixture(seed, Duration.ofMillis(seed % 4));
            RandomGenerator random = model.time().random();
            ThrowingOnce fault = new ThrowingOnce(random.nextInt(12), random);
            Quorate client = Quorate.builder()
                    .sessionTimeout(model.sessionTimeout())
                    .callbackExecutor(new ThrowingScheduler(model.time().newEventLoop("callbacks"), fault::pass))
                    .openLazily(model.backend());
            ConfigWatcher<Limit> watcher = ConfigWatcher.builder("shop", Limit.class)
                    .require(limit -> limit.max() >= 0, "max is negative")
                    .start(client);

            for (int max = -2; max < 10; max++) {
                if (random.nextInt(4) == 0) {
                    model.stopService();
                    model.time().advance(Duration.ofMillis(random.nextInt(10_000)));
                    model.startService();
                } else {
                    publish(model, client, max);
                }
                model.time().advance(Duration.ofMillis(random.nextInt(400)));
            }
            fault.disarm();
            // The service may just have come back.
            while (!publish(model, client, 1_000)) {
                model.time().advance(Duration.ofMillis(100));
            }

            model.eventually(
                    () -> watcher.latest().map(ConfigSnapshot::value).equals(Optional.of(new Limit(1_000))),
                    "the last publish arrives");
            assertThat(watcher.rejection()).isEmpty();
            assertThat(model.time().uncaught()).isEmpty();
            model.await(client.closeAsync());
            model.close();
        }
    }

    private static boolean publish(ModelFixture model, Quorate client, int max) {
        return model.await(client.configPublisher("shop")
                .publishAsync(ConfigUpdate.create().set("max", Integer.toString(max)))
                .handle((published, failure) -> failure == null));
    }

    /** A user's scheduler that refuses a delayed task. */
    private record ThrowingScheduler(VirtualEventLoop eventLoop, Runnable fault) implements EventLoop {

        @Override
        public void execute(Runnable task) {
            eventLoop.execute(task);
        }

        @Override
        public Subscription schedule(Runnable task, Duration delay) {
            fault.run();
            return eventLoop.schedule(task, delay);
        }

        @Override
        public Ticker ticker() {
            return eventLoop.ticker();
        }

        @Override
        public boolean inEventLoop() {
            return eventLoop.inEventLoop();
        }
    }
}
