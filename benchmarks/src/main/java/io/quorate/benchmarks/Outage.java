package io.quorate.benchmarks;

import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Some instances, and the way in which their service fails.
 *
 * @param pause the time between two calls of an instance
 * @param seconds the length of the outage
 */
record Outage(String description, int instances, Duration pause, int seconds, Service service) {

    private static final Duration BUSY = Duration.ofMillis(200);

    static final List<Outage> ALL = List.of(
            new Outage("is down for 10 minutes", 20, BUSY, 600, Outage::down),
            new Outage("is down for 10 minutes", 3, BUSY, 600, Outage::down),
            new Outage("is down for 10 minutes", 20, Duration.ofSeconds(7), 600, Outage::down),
            new Outage("is down for 10 minutes", 20, Duration.ofSeconds(30), 600, Outage::down),
            new Outage(
                    "hangs for 10 minutes; calls time out after 10 s", 20, BUSY, 600, (i, time, r) -> Answer.TIMEOUT),
            new Outage("is down for 2 s", 20, BUSY, 2, Outage::down),
            new Outage("is down for 15 s", 20, BUSY, 15, Outage::down),
            new Outage("is down for 68 s", 3, Duration.ofSeconds(2), 68, Outage::down),
            new Outage("fails 20 % of the calls", 20, BUSY, 600, (i, time, r) -> Answer.of(r.nextInt(5) == 0)),
            new Outage("is down for 37 s of each 74 s", 20, BUSY, 600, (i, time, r) -> Answer.of(time % 74 < 37)),
            new Outage("is cut off from two instances", 3, BUSY, 600, (i, time, r) -> Answer.of(i < 2)),
            new Outage("is cut off from a zone of 10", 20, BUSY, 600, (i, time, r) -> Answer.of(i < 10)),
            new Outage(
                    "is down for 3 minutes, and a zone of 10 stays cut off",
                    20,
                    BUSY,
                    600,
                    (i, time, r) -> Answer.of(i < 10 || time < 180)),
            new Outage(
                    "is down for 3 minutes, and all but one stay cut off",
                    20,
                    BUSY,
                    600,
                    (i, time, r) -> Answer.of(i > 0 || time < 180)));

    /** Answers a call that begins some seconds after the start of the outage. */
    interface Service {
        Answer answer(int instance, double seconds, RandomGenerator random);
    }

    record Answer(boolean fails, Duration time) {
        static final Answer TIMEOUT = new Answer(true, Duration.ofSeconds(10));

        static Answer of(boolean fails) {
            return new Answer(fails, Duration.ofMillis(5));
        }
    }

    @SuppressWarnings("UnusedVariable") // The signature is that of a service.
    private static Answer down(int instance, double seconds, RandomGenerator random) {
        return Answer.of(true);
    }
}
