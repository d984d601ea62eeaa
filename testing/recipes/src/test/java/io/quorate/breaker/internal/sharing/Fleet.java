package io.quorate.breaker.internal.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.spi.testing.ModelFixture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Instances that call one service in virtual time. Without sharing, each has a namespace of its own. */
final class Fleet {

    private static final Duration LATENCY = Duration.ofMillis(5);

    /** Decides whether a call fails. */
    interface Service {
        boolean fails(int instance, double second, long call);
    }

    final List<Instance> instances = new ArrayList<>();
    private final ModelFixture world;
    private final boolean isShared;
    private final Service service;
    private long originNanos;
    private int started;

    Fleet(long seed, boolean isShared, Service service) {
        this.world = new ModelFixture(seed, Duration.ZERO);
        this.isShared = isShared;
        this.service = service;
    }

    /** Adds an instance whose window is full of successes. Its first call follows after a share of the pause. */
    Fleet add(CircuitBreakerOptions options, Duration pause, double offset) {
        instances.add(new Instance(instances.size(), options, pause, offset));
        return this;
    }

    /** Begins the calls of the instances that were added since the last start. */
    Fleet start() {
        originNanos = started == 0 ? world.time().ticker().nanos() : originNanos;
        instances.stream().skip(started).forEach(each -> world.time().after(each.firstCall, each::call));
        started = instances.size();
        return this;
    }

    Fleet runUntil(double second) {
        world.time().advance(Duration.ofNanos((long) ((second - now()) * 1e9)));
        assertThat(world.time().uncaught()).isEmpty();
        return this;
    }

    long sum(ToLongFunction<Instance> figure) {
        return instances.stream().mapToLong(figure).sum();
    }

    void stopBackend() {
        world.stopService();
    }

    private double now() {
        return (world.time().ticker().nanos() - originNanos) / 1e9;
    }

    final class Instance {
        final Quorate client;
        final CircuitBreaker breaker;
        long failed;
        long rejected;
        long goodRejected;
        double lastRejection;
        boolean isCalling = true;
        private final int number;
        private final Duration pause;
        private final Duration firstCall;
        private long calls;

        private Instance(int number, CircuitBreakerOptions options, Duration pause, double offset) {
            this.number = number;
            this.pause = pause;
            this.firstCall = Duration.ofNanos((long) (offset * pause.toNanos()));
            client = world.await(Quorate.builder()
                    .ownerName("instance-" + number)
                    .namespace(Key.of(isShared ? "all" : "alone-" + number))
                    .callbackExecutor(world.time().newEventLoop("callbacks-" + number))
                    .openAsync(world.newBackend()));
            world.await(CircuitBreaker.connectAsync(client));
            breaker = CircuitBreaker.of(client, "service", options);
            for (int i = 0; i < options.slidingWindowSize(); i++) {
                breaker.acquirePermission().onSuccess();
            }
        }

        private void call() {
            if (!isCalling) {
                return;
            }
            world.time().after(pause, this::call);
            boolean fails = service.fails(number, now(), ++calls);
            breaker.tryAcquirePermission()
                    .ifPresentOrElse(permission -> world.time().after(LATENCY, () -> end(permission, fails)), () -> {
                        rejected++;
                        goodRejected += fails ? 0 : 1;
                        lastRejection = now();
                    });
        }

        private void end(CircuitBreaker.Permission permission, boolean fails) {
            if (fails) {
                failed++;
                permission.onError(new IOException("the service is down"));
            } else {
                permission.onSuccess();
            }
        }
    }
}
