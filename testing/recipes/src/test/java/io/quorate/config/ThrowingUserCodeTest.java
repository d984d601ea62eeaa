package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.Subscription;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Ticker;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.VirtualEventLoop;
import io.quorate.support.Gate;
import io.quorate.testing.ThrowingOnce;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each kind of user code throws once, at a random moment. The next correct event must arrive all the same. */
@Gate
final class ThrowingUserCodeTest {

    private static final int SEEDS = 25;
    private static final String NAME = "shop";

    private enum UserCode {
        CODEC,
        VALIDATOR,
        CONSTRUCTOR,
        CHANGE_LISTENER,
        REJECTION_LISTENER,

        SCHEDULER
    }

    /** A limit whose constructor throws for one value. */
    record Limit(int max) {
        static final int POISON = 13;

        Limit {
            if (max == POISON) {
                throw new AssertionError("the constructor throws");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void nextCorrectEventArrivesAfterUserCodeThrew(UserCode code) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            ModelFixture model = new ModelFixture(seed, Duration.ofMillis(seed % 4));
            new Run(model, code).play();
            model.close();
        }
    }

    private static final class Run {

        private final ModelFixture model;
        private final RandomGenerator random;
        private final UserCode code;
        private final ThrowingOnce fault;
        private final Quorate client;
        private final ConfigWatcher<Limit> watcher;

        Run(ModelFixture model, UserCode code) {
            this.model = model;
            this.random = model.time().random();
            this.code = code;
            this.fault = new ThrowingOnce(random.nextInt(12), random);
            EventLoop callbacks =
                    new ThrowingScheduler(model.time().newEventLoop("callbacks"), () -> at(UserCode.SCHEDULER));
            this.client = Quorate.builder()
                    .sessionTimeout(model.sessionTimeout())
                    .callbackExecutor(callbacks)
                    .openLazily(model.backend());
            this.watcher = builder().start(client);
            watcher.onChange(change -> at(UserCode.CHANGE_LISTENER));
            watcher.onRejection(rejection -> at(UserCode.REJECTION_LISTENER));
        }

        private ConfigWatcher.Builder<Limit> builder() {
            ConfigCodec<Limit> codec = ConfigCodec.ofRecord(Limit.class);
            ConfigCodec<Limit> throwing = entries -> {
                at(UserCode.CODEC);
                return codec.decode(entries);
            };
            return ConfigWatcher.builder(NAME, throwing).validator(limit -> {
                at(UserCode.VALIDATOR);
                return limit.max() < 0 ? List.of("max is negative") : List.of();
            });
        }

        private void at(UserCode here) {
            if (here == code) {
                fault.pass();
            }
        }

        void play() {
            for (int i = 0; i < 12; i++) {
                happen(i);
                model.time().advance(Duration.ofMillis(random.nextInt(400)));
            }
            model.startService();
            fault.disarm();

            publishSurely(1_000);
            arrives(1_000, "a publish");
            assertThat(watcher.rejection()).isEmpty();
            assertThat(model.time().uncaught()).isEmpty();
            model.await(client.closeAsync());
        }

        private void happen(int i) {
            if (random.nextInt(4) == 0) {
                model.stopService();
                model.time().advance(Duration.ofMillis(random.nextInt(10_000)));
                model.startService();
            } else {
                publish(code == UserCode.CONSTRUCTOR && random.nextInt(3) == 0 ? Limit.POISON : i - 2);
            }
        }

        private boolean publish(int max) {
            return model.await(client.configPublisher(NAME)
                    .publishAsync(ConfigUpdate.create().set("max", Integer.toString(max)))
                    .handle((published, failure) -> failure == null));
        }

        /** Publishes, if need be more than once: the service may just have come back. */
        private void publishSurely(int max) {
            while (!publish(max)) {
                model.time().advance(Duration.ofMillis(100));
            }
        }

        private void arrives(int max, String what) {
            model.eventually(
                    () -> watcher.latest().map(ConfigSnapshot::value).equals(Optional.of(new Limit(max))),
                    what + " arrives, although the " + code + " threw; the watcher says " + watcher.rejection());
        }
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
