package io.quorate.breaker;

/** Names the states of breakers, and who decided them, in messages. */
final class BreakerText {

    private BreakerText() {}

    static String of(CircuitBreaker.State state) {
        return switch (state) {
            case CLOSED -> "closed";
            case OPEN -> "open";
            case HALF_OPEN -> "half-open";
        };
    }

    static String of(CircuitBreaker.Authority authority) {
        return switch (authority) {
            case CLUSTER -> "shared by all instances";
            case INSTANCE -> "decided by this instance";
            case DETACHED -> "decided by this instance without the shared state";
        };
    }
}
