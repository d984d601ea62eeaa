package io.quorate.breaker;

/** Names the states of breakers in messages. */
final class BreakerText {

    private BreakerText() {}

    static String of(CircuitBreaker.State state) {
        return switch (state) {
            case CLOSED -> "closed";
            case OPEN -> "open";
            case HALF_OPEN -> "half-open";
        };
    }
}
