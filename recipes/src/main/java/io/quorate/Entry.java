package io.quorate;

import static io.quorate.internal.Printable.printable;

import io.quorate.internal.Printable;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A key and its value, as the backend stored them at one moment.
 *
 * <p>A <i>revision</i> is a number that rises with each commit. Two reads of a key saw the same state if, and only if,
 * they agree in both {@code createRevision} and {@code modRevision}. A key that was deleted and created again has a new
 * {@code createRevision}, even if its value is the same.
 *
 * @param key the key of the entry
 * @param value the value; {@code null} if the entry has none. For example, a parent entry that the backend created
 *     automatically has no value
 * @param createRevision the revision of the commit that created the entry
 * @param modRevision the revision of the last commit that created or updated the entry; at least {@code createRevision}
 * @param owner the session that owns the entry, or {@code null} if the entry is persistent; the backend deletes the
 *     entry when that session ends
 * @param createdAt when the entry was created, by the backend's wall clock; use it only for display
 */
public record Entry(
        Key key,
        @Nullable Bytes value,
        long createRevision,
        long modRevision,
        @Nullable SessionId owner,
        Instant createdAt) {

    /** Checks that {@code createRevision} is not greater than {@code modRevision}. */
    public Entry {
        if (createRevision > modRevision) {
            throw new IllegalArgumentException(
                    printable(key + ": createRevision " + createRevision + " is above modRevision " + modRevision));
        }
    }

    /** Returns the value, or empty if there is none. */
    public Optional<Bytes> optionalValue() {
        return Optional.ofNullable(value);
    }

    /** Returns whether a session owns this entry, so that the backend deletes the entry when the session ends. */
    public boolean isSessionOwned() {
        return owner != null;
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
