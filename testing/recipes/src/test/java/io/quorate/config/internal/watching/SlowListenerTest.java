package io.quorate.config.internal.watching;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A listener that takes long. It lets virtual time pass, while other clients continue to publish. */
final class SlowListenerTest {

    private static final String NAME = "shop";

    record Limits(int min, int max) {}

    private final ModelFixture model = new ModelFixture(1, Duration.ofMillis(1));
    private final Queue<Runnable> callbacks = new ArrayDeque<>();
    private final Quorate operator = open(model.time().newEventLoop("operator"));
    private final Quorate client = open(callbacks::add);
    private final ConfigWatcher<Limits> watcher = ConfigWatcher.builder(NAME, Limits.class)
            .require(limits -> limits.min() <= limits.max(), "min is above max")
            .start(client);

    private long firstRevision;

    @BeforeEach
    void publishTheFirstRevision() {
        firstRevision = publish(1, 5);
        runCallbacks();
    }

    @AfterEach
    void close() {
        client.closeAsync();
        runCallbacks();
        model.await(operator.closeAsync());
        model.close();
    }

    @Test
    void slowListenerDelaysSnapshotsAndTheStatus() {
        List<String> received = new ArrayList<>();
        List<Object> meanwhile = new ArrayList<>();
        watcher.onChange(change -> {
            received.add(change.after().value() + " " + change.after().changedKeys());
            if (change.after().value().max() == 6) {
                publish(2, 6);
                publish(2, 7);
                meanwhile.add(watcher.current().value());
                meanwhile.add(instances().get(0).revision());
            }
        });

        publish(1, 6);
        runCallbacks();

        assertThat(meanwhile).containsExactly(new Limits(1, 6), firstRevision);
        assertThat(received)
                .containsExactly(
                        "Limits[min=1, max=5] [max, min]",
                        "Limits[min=1, max=6] [max]",
                        "Limits[min=2, max=7] [max, min]");
        assertThat(instances().get(0).revision()).isEqualTo(watcher.current().revision());
    }

    @Test
    void changesAndRejectionsArriveInOrder() {
        List<String> received = new ArrayList<>();
        watcher.onChange(change -> {
            received.add("max " + change.after().value().max());
            if (change.after().value().max() == 5) {
                publish(1, 0);
            }
        });
        watcher.onRejection(rejection -> {
            received.add(rejection.reasons().get(0));
            publish(1, 6);
        });

        runCallbacks();

        assertThat(received).containsExactly("max 5", "min is above max", "max 6");
    }

    @Test
    void watcherThatClosesInAListenerRemovesItsStatus() {
        List<Integer> instances = new ArrayList<>();
        watcher.onChange(change -> {
            instances.add(instances().size());
            watcher.close();
            publish(1, 6);
            instances.add(instances().size());
        });

        runCallbacks();

        assertThat(instances).containsExactly(1, 0);
        assertThat(watcher.current().value().max()).isEqualTo(5);
    }

    @Test
    void subscriptionThatClosesAtOnceReceivesNothing() {
        List<Object> received = new ArrayList<>();

        watcher.onChange(received::add).close();
        publish(1, 6);
        runCallbacks();

        assertThat(watcher.current().value().max()).isEqualTo(6);
        assertThat(received).isEmpty();
    }

    private Quorate open(Executor callbackExecutor) {
        return Quorate.builder()
                .sessionTimeout(model.sessionTimeout())
                .callbackExecutor(callbackExecutor)
                .openLazily(model.backend());
    }

    /** Publishes without a check, which the busy watcher could not answer, and lets the watch report it. */
    private long publish(int min, int max) {
        ConfigUpdate update =
                ConfigUpdate.create().set("min", "" + min).set("max", "" + max).force();
        long revision =
                model.await(operator.configPublisher(NAME).publishAsync(update)).revision();
        model.time().advance(Duration.ofMillis(50));
        return revision;
    }

    private List<ConfigPublisher.Status.Instance> instances() {
        return model.await(operator.configPublisher(NAME).statusAsync()).instances();
    }

    private void runCallbacks() {
        while (!callbacks.isEmpty()) {
            callbacks.remove().run();
            model.time().advance(Duration.ofMillis(50));
        }
    }
}
