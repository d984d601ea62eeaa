package io.quorate.benchmarks;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** A way in which a service fails for about ten minutes. A healthy call takes 5 ms and succeeds. */
enum Outage {
    DOWN("is down"),
    HANGS("hangs until a timeout of 10 s"),
    SLOW("takes 5 s"),
    MOSTLY_FAILS("fails 80 % of the calls"),
    FLAPS("is down for 37 s of each 74 s"),
    ONE_INSTANCE("fails for one instance"),
    /** Below the threshold, so no breaker should open. */
    NOISE("fails 20 % of the calls");

    private static final Duration QUICK = Duration.ofMillis(5);

    /** No multiple of any wait, which would let a probe meet each recovery. */
    private static final long FLAP_NANOS = Duration.ofSeconds(37).toNanos();

    /**
     * The answer of the service to one call.
     *
     * @param isDead whether a perfect breaker would reject it
     */
    record Answer(boolean isDead, boolean fails, Duration time) {
        static final Answer HEALTHY = new Answer(false, false, QUICK);
        static final Answer REFUSED = new Answer(true, true, QUICK);
    }

    final String description;

    Outage(String description) {
        this.description = description;
    }

    /** Answers a call that begins the given time before the end of the outage. */
    Answer answer(int instance, long remainingNanos, RandomGenerator random) {
        return switch (this) {
            case DOWN -> Answer.REFUSED;
            case HANGS -> new Answer(true, true, Duration.ofSeconds(10));
            case SLOW -> new Answer(true, false, Duration.ofSeconds(5));
            case MOSTLY_FAILS -> new Answer(true, random.nextInt(100) < 80, QUICK);
            case FLAPS -> remainingNanos / FLAP_NANOS % 2 == 0 ? Answer.REFUSED : Answer.HEALTHY;
            case ONE_INSTANCE -> instance == 0 ? Answer.REFUSED : Answer.HEALTHY;
            case NOISE -> new Answer(false, random.nextInt(100) < 20, QUICK);
        };
    }
}
