package io.quorate.lock;

import io.quorate.Bytes;
import io.quorate.Entry;

/**
 * The stored override of a semaphore's permits.
 *
 * @param permits the number that replaces those in the code of all clients
 * @param lastHolder the token of the newest holder when the override was set, or 0. Only views use it: the queue does
 *     not show which tickets were granted under an earlier number
 */
record PermitsOverride(int permits, long lastHolder) {

    /** Reads an override. A malformed one, as after a mistake in another tool, counts as 0 permits. */
    static PermitsOverride of(Entry entry) {
        String[] parts = entry.optionalValue().map(Bytes::utf8).orElse("").split(" ", 2);
        try {
            return new PermitsOverride(
                    Math.max(0, Integer.parseInt(parts[0])), parts.length == 1 ? 0 : Long.parseLong(parts[1]));
        } catch (NumberFormatException e) {
            return new PermitsOverride(0, 0);
        }
    }

    Bytes toBytes() {
        return Bytes.utf8(lastHolder == 0 ? Integer.toString(permits) : permits + " " + lastHolder);
    }
}
