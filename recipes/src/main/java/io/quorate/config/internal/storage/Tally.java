package io.quorate.config.internal.storage;

/** A number of requests, and how many of them have failed. */
public record Tally(long requests, long errors) {

    public static final Tally NONE = new Tally(0, 0);

    public Tally plus(Tally other) {
        return new Tally(requests + other.requests, errors + other.errors);
    }

    public Tally minus(Tally other) {
        return new Tally(requests - other.requests, errors - other.errors);
    }

    /** Returns the share of errors; 0 without requests. */
    public double rate() {
        return requests == 0 ? 0 : (double) errors / requests;
    }

    /** Returns whether the numbers are possible. The limit bounds the work that a damaged status can cause. */
    public boolean isValid() {
        return errors >= 0 && errors <= requests && requests <= Integer.MAX_VALUE;
    }

    @Override
    public String toString() {
        return errors + " of " + requests;
    }
}
