package io.quorate.group;

import static io.quorate.internal.Printable.printable;

import io.quorate.Bytes;
import io.quorate.SessionId;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The members of a group at one revision. All clients that see a group at the same revision see the same members.
 *
 * @param revision the revision at which these were the members; 0 if there are none
 * @param members the members in the order in which they joined
 */
public record GroupSnapshot(long revision, List<Member> members) {

    /** Copies the list. */
    public GroupSnapshot {
        members = List.copyOf(members);
    }

    /** Returns the number of members. */
    public int size() {
        return members.size();
    }

    /** Returns the members that an earlier snapshot does not have, in the order in which they joined. */
    public List<Member> joinedSince(GroupSnapshot earlier) {
        return without(members, earlier.members);
    }

    /**
     * Returns the members of an earlier snapshot that this one does not have, in the order in which they had joined.
     */
    public List<Member> leftSince(GroupSnapshot earlier) {
        return without(earlier.members, members);
    }

    private static List<Member> without(List<Member> some, List<Member> others) {
        Set<Long> known = new HashSet<>();
        others.forEach(member -> known.add(member.joined()));
        return some.stream().filter(member -> !known.contains(member.joined())).toList();
    }

    /**
     * A member of a group.
     *
     * @param owner the owner name of its client
     * @param data what it says about itself, such as its address
     * @param session its session
     * @param joined the revision at which it joined, which identifies it: a member that comes back after its session
     *     has expired is another one
     * @param since when it joined, by the backend's wall clock; for display
     */
    public record Member(String owner, Bytes data, SessionId session, long joined, Instant since) {

        /** Escapes foreign text in the owner name. */
        public Member {
            owner = printable(owner);
        }
    }
}
