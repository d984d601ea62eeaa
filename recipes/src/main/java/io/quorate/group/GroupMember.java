package io.quorate.group;

import static io.quorate.internal.Printable.printable;

import io.quorate.Bytes;
import io.quorate.SessionId;
import java.time.Instant;

/**
 * A member of a group, as a {@link GroupSnapshot} lists it.
 *
 * @param owner the owner name of its client
 * @param data what it says about itself, such as its address
 * @param session its session
 * @param joined the revision at which it joined, which identifies it: a member that comes back after its session has
 *     expired is another one
 * @param since when it joined, by the backend's wall clock; for display
 */
public record GroupMember(String owner, Bytes data, SessionId session, long joined, Instant since) {

    /** Escapes foreign text in the owner name. */
    public GroupMember {
        owner = printable(owner);
    }
}
