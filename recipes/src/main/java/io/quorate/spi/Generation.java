package io.quorate.spi;

import static io.quorate.internal.Printable.printable;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.internal.Printable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The state of a namespace after a restore from a backup, or after a move to another backend. Each of those begins a
 * new generation. It is stored in the namespace's entry {@link #KEY}, and also applies to all namespaces below.
 *
 * <p>No client can set the revisions of a backend, so a client adds the {@code offset} to each revision that it shows.
 * Tokens and ids come from revisions, and therefore continue above those of the data's former place. A client's session
 * ends when the entry changes.
 *
 * @param state whether clients may use the namespace
 * @param offset the difference between the revisions of clients and those of the backend; not negative
 * @param start the revision of clients at which the generation began; 0 for the first generation
 * @param source identifies the backup or the move that has led to this state
 * @param location the new place of data that moves; empty otherwise
 */
@ForAuthors
public record Generation(State state, long offset, long start, String source, String location) {

    /** The key of the entry in each namespace. */
    public static final Key KEY = Key.of("/~generation");

    /** The generation of a namespace without the entry. */
    public static final Generation FIRST = new Generation(State.ACTIVE, 0, 0, "", "");

    /**
     * No generation begins above this revision. Tokens then fit into the 53 bits of a JSON number, and ids, which are
     * 1,024 times as large, into a {@code long}.
     */
    public static final long MAX_START = 1L << 52;

    private static final Instant CLOCK_START = Instant.parse("2026-01-01T00:00:00Z");
    private static final long REVISIONS_PER_MILLISECOND = 1000;
    private static final String HEADING = "quorate generation 1";
    private static final Pattern FORMAT = Pattern.compile(
            HEADING + "\n(ACTIVE|RESTORING|MOVING|MOVED) ([0-9]{1,16}) ([0-9]{1,16}) ([\\w-]{0,64})\n([^\n]*)\n");

    /** Whether clients may use a namespace. */
    public enum State {
        /** Clients may use the namespace. */
        ACTIVE,
        /** A restore or a move writes into the namespace, or was interrupted. */
        RESTORING,
        /** A move copies the namespace, or was interrupted. An operator can still cancel it. */
        MOVING,
        /** The data is at its new place. */
        MOVED
    }

    /** Escapes foreign text in the location. */
    public Generation {
        location = printable(location);
    }

    /**
     * Returns a revision derived from the clock: a million for each second since the beginning of 2026. No backend
     * commits that fast on average, so the result exceeds all revisions of a generation that began at or below this
     * count.
     */
    public static long revisionAt(Instant time) {
        return revisionsBetween(CLOCK_START, time);
    }

    /** Returns more revisions than a backend commits between two instants; 0 if the second one is earlier. */
    public static long revisionsBetween(Instant from, Instant to) {
        long millis = Math.min(Duration.between(from, to).toMillis(), MAX_START);
        return Math.max(0, millis) * REVISIONS_PER_MILLISECOND;
    }

    /** Reads the value of the entry; empty if it is damaged, or a newer release has written it. */
    public static Optional<Generation> parse(@Nullable Bytes value) {
        Matcher parts = FORMAT.matcher(value == null ? "" : new String(value.toByteArray(), StandardCharsets.UTF_8));
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(new Generation(
                State.valueOf(parts.group(1)),
                Long.parseLong(parts.group(2)),
                Long.parseLong(parts.group(3)),
                parts.group(4),
                parts.group(5)));
    }

    /** Returns the value of the entry. */
    public Bytes format() {
        return Bytes.utf8(HEADING + "\n" + state + " " + offset + " " + start + " " + source + "\n" + location + "\n");
    }

    /** Returns this generation in another state. */
    public Generation in(State next, String nextSource, String nextLocation) {
        return new Generation(next, offset, start, nextSource, nextLocation);
    }

    /**
     * Returns the generation that applies to this one's namespace, given that of a namespace above it. An outer state
     * other than {@code ACTIVE} prevails, and so does the larger offset and start.
     */
    public Generation below(Generation outer) {
        Generation decisive = outer.state == State.ACTIVE ? this : outer;
        return new Generation(
                decisive.state,
                Math.max(offset, outer.offset),
                Math.max(start, outer.start),
                decisive.source,
                decisive.location);
    }

    /** Returns the generation of a client's session; {@link #FIRST} for a session that a backend has just opened. */
    public static Generation of(Session session) {
        return session.unwrap(Generation.class).orElse(FIRST);
    }

    /** Returns the backend's revision for a client's. One of an earlier generation matches no entry. */
    public long toBackend(long revision) {
        return revision <= 0 ? revision : Math.max(0, revision - offset);
    }

    /** Returns the client's revision for the backend's. Revision 0 stands for nothing in both. */
    public long toClient(long revision) {
        return revision == 0 ? 0 : revision + offset;
    }

    /** Returns an entry of the backend with the revisions of clients. */
    public Entry toClient(Entry entry) {
        return new Entry(
                entry.key(),
                entry.value(),
                toClient(entry.createRevision()),
                toClient(entry.modRevision()),
                entry.owner(),
                entry.createdAt());
    }

    /**
     * Checks that clients may use the namespace.
     *
     * @throws BackendUnavailableException with the reason, and with the new place of moved data
     */
    public void ensureActive() {
        if (state == State.RESTORING) {
            throw new BackendUnavailableException(
                    BackendUnavailableException.Reason.RESTORING,
                    "a restore or a move into this namespace is not complete; wait for it, run it again, or cancel it",
                    null);
        }
        if (state != State.ACTIVE) {
            throw new BackendUnavailableException(
                    BackendUnavailableException.Reason.MOVED,
                    state == State.MOVED
                            ? "the data has moved to " + location
                                    + "; use that backend, and keep any namespace below it"
                            : "the data is moving to " + location + "; use that backend when the move is complete."
                                    + " If the move was interrupted, run it again or cancel it",
                    null);
        }
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
