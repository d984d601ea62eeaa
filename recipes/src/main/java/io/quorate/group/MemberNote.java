package io.quorate.group;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.SessionId;
import io.quorate.TooLargeException;
import java.util.Arrays;

/**
 * Encodes and decodes the value of a group member's entry (its ticket): the owner name of its client, a line break, and
 * its data. An owner name has no line break.
 */
final class MemberNote {

    private MemberNote() {}

    /** Returns the data of a member of a group, unless it is too large. */
    static Bytes checkData(String group, Bytes data) {
        if (requireNonNull(data, "data").size() > Membership.MAX_DATA_BYTES) {
            throw new TooLargeException(
                    "bytes in the data of a member of '" + group + "'", Membership.MAX_DATA_BYTES, data.size());
        }
        return data;
    }

    static Bytes of(Bytes ownerName, Bytes data) {
        byte[] note = Arrays.copyOf(ownerName.toByteArray(), ownerName.size() + 1 + data.size());
        note[ownerName.size()] = '\n';
        System.arraycopy(data.toByteArray(), 0, note, ownerName.size() + 1, data.size());
        return Bytes.of(note);
    }

    /** Reads the ticket of a member. Its owner is a member even if the content is malformed. */
    static GroupMember read(Entry ticket) {
        byte[] note = ticket.optionalValue().orElse(Bytes.EMPTY).toByteArray();
        int end = 0;
        while (end < note.length && note[end] != '\n') {
            end++;
        }
        // A later release can add fields to the first line, after a tab. An owner name has no tab.
        String owner = Bytes.of(Arrays.copyOf(note, end)).utf8().split("\t", 2)[0];
        Bytes data = end < note.length ? Bytes.of(Arrays.copyOfRange(note, end + 1, note.length)) : Bytes.EMPTY;
        SessionId session = ticket.owner();
        return new GroupMember(
                owner.isEmpty() ? "(unknown)" : owner,
                data,
                session == null ? new SessionId(0) : session,
                ticket.createRevision(),
                ticket.createdAt());
    }
}
