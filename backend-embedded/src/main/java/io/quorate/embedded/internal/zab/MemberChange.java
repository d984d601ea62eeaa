package io.quorate.embedded.internal.zab;

import java.util.Map;
import java.util.TreeMap;

/**
 * A requested change of one member.
 *
 * @param member its id
 * @param address where the others will reach it; empty if it is removed, or their configuration says so
 * @param identity the name in its certificate; empty if there is none, or their configuration says so
 */
public record MemberChange(Kind kind, int member, String address, String identity) {

    /** The kind of change. */
    public enum Kind {
        /**
         * Adds a member, which votes as soon as it has everything. A present voter gets another address, and keeps
         * voting.
         */
        ADD,
        /** Adds a member that never votes. */
        OBSERVE,
        /** Removes a member, which may join again. */
        REMOVE,
        /** Removes a member until an operator adds it again. */
        BAN,
        /** Adds an observer at its own request, unless it is banned. A present member stays as it is. */
        JOIN
    }

    /** Checks the id, the address and the identity by building a member list, which throws if one is invalid. */
    public MemberChange {
        new MemberList(new TreeMap<>(Map.of(member, new MemberList.Entry(MemberList.Part.VOTER, address, identity))));
    }

    /** Returns the change as a verb with its object, for the log. */
    public String describe() {
        String action = switch (kind) {
            case ADD -> "add member ";
            case OBSERVE, JOIN -> "add observer ";
            case REMOVE, BAN -> "remove member ";
        };
        return action
                + member
                + (address.isEmpty() ? "" : " at " + address)
                + (identity.isEmpty() ? "" : " with the identity " + identity);
    }

    boolean removes() {
        return kind == Kind.REMOVE || kind == Kind.BAN;
    }

    /** Returns whether a list has this change, although a new member may not vote yet. */
    public boolean isBegunIn(MemberList list) {
        return list.after(this).equals(list);
    }

    /** Returns whether a list has the result of this change. */
    public boolean isCompleteIn(MemberList list) {
        if (removes() || kind == Kind.JOIN) {
            return isBegunIn(list);
        }
        MemberList.Part part = kind == Kind.ADD ? MemberList.Part.VOTER : MemberList.Part.OBSERVER;
        return new MemberList.Entry(part, address, identity)
                .equals(list.members().get(member));
    }
}
