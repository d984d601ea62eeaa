package io.quorate.group;

import io.quorate.internal.PersistentMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The members of a group at one moment. All clients that see a group at the same revision see the same members.
 *
 * @param revision the backend's revision (its counter of writes) at which the group had these members; 0 if the group
 *     is empty
 * @param members the members in the order in which they joined
 */
public record GroupSnapshot(long revision, List<GroupMember> members) {

    /** Copies the list. */
    public GroupSnapshot {
        members = PersistentMap.copyOf(members);
    }

    /** Returns the number of members. */
    public int size() {
        return members.size();
    }

    /** Returns the members that have joined since an earlier snapshot, in the order in which they joined. */
    public List<GroupMember> joinedSince(GroupSnapshot earlier) {
        return without(members, earlier.members);
    }

    /** Returns the members that have left since an earlier snapshot, in the order in which they had joined. */
    public List<GroupMember> leftSince(GroupSnapshot earlier) {
        return without(earlier.members, members);
    }

    private static List<GroupMember> without(List<GroupMember> some, List<GroupMember> others) {
        Set<Long> known = new HashSet<>();
        others.forEach(member -> known.add(member.joined()));
        return some.stream().filter(member -> !known.contains(member.joined())).toList();
    }
}
