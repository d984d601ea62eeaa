package io.quorate.benchmarks;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Runs instances through one outage in virtual time. With one seed, all breakers get the same calls and answers. */
final class OutageRun {

    private static final int SECONDS_BEFORE = 30;
    private static final int SECONDS_AFTER = 300;

    /** The calls that reached the service and failed. */
    long failed;

    /** The calls that were rejected although they would have succeeded. */
    long rejected;

    private final ModelFixture world;
    private final Outage outage;
    private final double seconds;
    private final long beginNanos;

    /** Without sharing, each instance has a namespace of its own. */
    OutageRun(Outage outage, SimulatedBreaker.Library library, boolean isShared, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        this.world = new ModelFixture(seed, Duration.ZERO);
        this.outage = outage;
        // The length of a long outage varies by a whole wait, so that no rhythm of trials fits the recovery.
        this.seconds = outage.seconds() + (outage.seconds() < 600 ? 0 : random.nextDouble(-30, 30));
        List<SimulatedBreaker> breakers = new ArrayList<>();
        for (int i = 0; i < outage.instances(); i++) {
            Quorate client = world.await(Quorate.builder()
                    .ownerName("instance-" + i)
                    .namespace(Key.of(isShared ? "all" : "alone-" + i))
                    .callbackExecutor(world.time().newEventLoop("instance-" + i))
                    .openAsync(world.newBackend()));
            world.await(CircuitBreaker.connectAsync(client));
            breakers.add(library.create(client, isShared));
        }
        this.beginNanos = world.time().ticker().nanos()
                + Duration.ofSeconds(SECONDS_BEFORE).toNanos();
        for (int i = 0; i < breakers.size(); i++) {
            start(breakers.get(i), i, random.split());
        }
    }

    OutageRun run() {
        world.time().advance(Duration.ofSeconds(SECONDS_BEFORE + (long) seconds + SECONDS_AFTER));
        if (!world.time().uncaught().isEmpty()) {
            throw new IllegalStateException(
                    "a task has thrown", world.time().uncaught().get(0));
        }
        return this;
    }

    private void start(SimulatedBreaker breaker, int instance, SplittableRandom random) {
        // Successes fill the window, as in an application that has run for a while.
        for (int i = 0; i < 100; i++) {
            breaker.call().orElseThrow().accept(Outage.Answer.of(false));
        }
        world.time()
                .after(
                        Duration.ofNanos(random.nextLong(outage.pause().toNanos())),
                        () -> call(breaker, instance, random));
    }

    private void call(SimulatedBreaker breaker, int instance, SplittableRandom random) {
        world.time().after(outage.pause(), () -> call(breaker, instance, random));
        double time = (world.time().ticker().nanos() - beginNanos) / 1e9;
        Outage.Answer answer =
                time >= 0 && time < seconds ? outage.service().answer(instance, time, random) : Outage.Answer.of(false);
        breaker.call()
                .ifPresentOrElse(
                        end -> {
                            failed += answer.fails() ? 1 : 0;
                            world.time().after(answer.time(), () -> end.accept(answer));
                        },
                        () -> rejected += answer.fails() ? 0 : 1);
    }
}
