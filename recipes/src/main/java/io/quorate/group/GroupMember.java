package io.quorate.group;

import static io.quorate.internal.Printable.printable;

import io.quorate.Bytes;
import io.quorate.SessionId;
import java.time.Instant;

/**
 * A member of a group, as a {@link GroupSnapshot} lists it.
 *
 * @param owner the owner name of the member's client, which identifies the instance to operators
 * @param data the data that the member provides, such as its address
 * @param session the session of the member's client
 * @param joined a number that identifies the member: the backend's revision (its counter of writes) when the member
 *     joined. An instance that joins again after its session has expired is a new member with a new number
 * @param since when the member joined, by the backend's wall clock; for display
 */
public record GroupMember(String owner, Bytes data, SessionId session, long joined, Instant since) {

    /** Escapes unprintable characters in the owner name. */
    public GroupMember {
        owner = printable(owner);
    }
}
