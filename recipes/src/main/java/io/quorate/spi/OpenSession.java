package io.quorate.spi;

import static io.quorate.internal.Printable.printable;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.internal.Printable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An open session of any client, for display.
 *
 * @param id its identity
 * @param owner the owner name of its client, if known
 * @param timeout its timeout, if known
 * @param entries the keys of the entries that vanish with it
 */
@ForAuthors
public record OpenSession(SessionId id, Optional<String> owner, Optional<Duration> timeout, List<Key> entries) {

    /** Escapes foreign text in the owner name, and copies the list. */
    public OpenSession {
        owner = owner.map(text -> printable(text));
        entries = List.copyOf(entries);
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
