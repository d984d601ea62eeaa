package io.quorate.benchmarks;

import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/** Runs instances through one outage in virtual time. With one seed, all libraries get the same calls and answers. */
final class OutageRun {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /**
     * The calls of one instance.
     *
     * @param isRandom whether the pauses are exponentially distributed, or all the same
     */
    record Traffic(Duration pause, boolean isRandom) {

        @Override
        public String toString() {
            return (pause.toSeconds() == 0 ? pause.toMillis() + " ms" : pause.toSeconds() + " s")
                    + (isRandom ? ", random" : "");
        }
    }

    /**
     * The sums of the calls and the worst times of some runs.
     *
     * @param reached the calls that reached a dead service
     * @param rejected the calls that were rejected although the service was well
     * @param openSeconds the time until each affected instance had opened; infinite if one never did
     * @param closeSeconds the time from the recovery until the last instance closed
     * @param closesInTime whether that took at most 10 s, or at most until each instance had made two calls
     */
    record Result(long reached, long rejected, double openSeconds, double closeSeconds, boolean closesInTime) {

        Result plus(Result other) {
            return new Result(
                    reached + other.reached,
                    rejected + other.rejected,
                    Math.max(openSeconds, other.openSeconds),
                    Math.max(closeSeconds, other.closeSeconds),
                    closesInTime && other.closesInTime);
        }
    }

    private final ModelFixture world;
    private final SplittableRandom seeds;
    private final Traffic traffic;
    private final Outage outage;
    private final long beginNanos;
    private final long endNanos;
    private long originNanos;
    private long reached;
    private long rejected;

    private OutageRun(long seed, Traffic traffic, Outage outage) {
        this.world = new ModelFixture(seed, Duration.ZERO);
        this.seeds = new SplittableRandom(seed);
        this.traffic = traffic;
        this.outage = outage;
        // The length varies, so that no rhythm of probes fits the recovery.
        this.beginNanos = Math.max(10 * SECOND, 10 * traffic.pause().toNanos());
        this.endNanos = beginNanos + 600 * SECOND - seeds.nextLong(10 * SECOND);
    }

    static Result of(SimulatedBreaker.Library library, int instances, Traffic traffic, Outage outage, int runs) {
        return LongStream.rangeClosed(1, runs)
                .mapToObj(seed -> new OutageRun(seed, traffic, outage).run(library, instances))
                .reduce(Result::plus)
                .orElseThrow();
    }

    private Result run(SimulatedBreaker.Library library, int count) {
        List<Instance> instances = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            instances.add(new Instance(i, library));
        }
        originNanos = world.time().ticker().nanos();
        instances.forEach(Instance::start);
        world.time().advance(traffic.pause().multipliedBy(15).plusSeconds(40).plusNanos(endNanos));
        if (!world.time().uncaught().isEmpty()) {
            throw new IllegalStateException(
                    "a task has thrown", world.time().uncaught().get(0));
        }
        double open = 0;
        double close = 0;
        double limit = 10;
        for (Instance instance : instances) {
            open = outage == Outage.ONE_INSTANCE && instance.number > 0 ? open : Math.max(open, instance.openSeconds);
            close = Math.max(close, instance.isClosed ? instance.closeSeconds : Double.POSITIVE_INFINITY);
            // The second call and the commit of its result take a few milliseconds.
            limit = Math.max(limit, instance.secondCallSeconds + 0.05);
        }

        return new Result(reached, rejected, open, close, close <= limit);
    }

    private long now() {
        return world.time().ticker().nanos() - originNanos;
    }

    private double secondsSince(long nanos) {
        return (double) (now() - nanos) / SECOND;
    }

    private final class Instance {

        final int number;
        final SplittableRandom random = seeds.split();
        final SimulatedBreaker breaker;
        boolean isClosed = true;
        double openSeconds = Double.POSITIVE_INFINITY;
        double closeSeconds;
        double secondCallSeconds;
        int callsAfterRecovery;

        Instance(int number, SimulatedBreaker.Library library) {
            this.number = number;
            this.breaker = library.create(world, "instance-" + number, outage, this::onChange);
        }

        void start() {
            // Successes fill the window, as in an application that has run for a while.
            for (int i = 0; i < 100; i++) {
                breaker.call().orElseThrow().accept(Outage.Answer.HEALTHY);
            }
            callAfter(random.nextDouble());
        }

        private void callAfter(double pauses) {
            world.time().after(Duration.ofNanos((long) (pauses * traffic.pause().toNanos())), this::call);
        }

        private void call() {
            callAfter(traffic.isRandom() ? random.nextExponential() : 1);
            if (now() >= endNanos && ++callsAfterRecovery == 2) {
                secondCallSeconds = secondsSince(endNanos);
            }
            Outage.Answer answer = now() >= beginNanos && now() < endNanos
                    ? outage.answer(number, endNanos - now(), random)
                    : Outage.Answer.HEALTHY;
            breaker.call()
                    .ifPresentOrElse(
                            end -> {
                                reached += answer.isDead() ? 1 : 0;
                                world.time().after(answer.time(), () -> end.accept(answer));
                            },
                            () -> rejected += answer.isDead() ? 0 : 1);
        }

        private void onChange(boolean isClosedNow) {
            if (isClosed && !isClosedNow && now() < endNanos) {
                openSeconds = Math.min(openSeconds, secondsSince(beginNanos));
            } else if (!isClosed && isClosedNow) {
                closeSeconds = secondsSince(endNanos);
            }
            isClosed = isClosedNow;
        }
    }
}
