package io.quorate.embedded.internal.zab;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members of an ensemble as a record of the log names them. The list counts from that record on, committed or not.
 * Immutable.
 *
 * <p>The payload of a {@link RecordType#MEMBERS} record has one line for each member: {@code ID PART ADDRESS IDENTITY}.
 * A line {@code ID BANNED} follows for each banned id.
 *
 * @param members by id; empty if no record has changed the members with which the ensemble began
 * @param banned the ids that an operator has removed, and that cannot join by themselves
 */
public record MemberList(SortedMap<Integer, Entry> members, SortedSet<Integer> banned) {

    /** No record has changed the members. */
    public static final MemberList UNCHANGED = new MemberList(Collections.emptySortedMap());

    private static final int FIELDS = 4;
    private static final String BANNED = "BANNED";

    /** The status of a member: voter, joining or observer. */
    public enum Part {
        /** Counts in quorums. */
        VOTER,
        /** Receives the history. It becomes a voter as soon as it has everything. */
        JOINING,
        /** Receives the history, and never counts. */
        OBSERVER
    }

    /**
     * One member.
     *
     * @param address where the others reach it; empty if their configuration says so
     * @param identity the name in its certificate; empty if their configuration says so, or there is none
     */
    public record Entry(Part part, String address, String identity) {

        /** Checks that the texts fit into a line. */
        public Entry {
            if (has(address, ' ')) {
                throw new IllegalArgumentException("an address has no spaces");
            }
            if (has(identity, ' ' - 1)) {
                throw new IllegalArgumentException("the name in a certificate has no control characters");
            }
        }

        /** Returns whether a string has a character up to {@code last}. A stream would slow down the start. */
        private static boolean has(String text, int last) {
            for (int i = 0; i < text.length(); i++) {
                if (text.charAt(i) <= last) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Copies the collections, and checks the ids. */
    public MemberList {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        banned = Collections.unmodifiableSortedSet(new TreeSet<>(banned));
        Set<Integer> ids = new TreeSet<>(banned);
        ids.addAll(members.keySet());
        if (ids.size() < members.size() + banned.size()) {
            throw new IllegalArgumentException("a banned id cannot be a member");
        }
        for (int id : ids) {
            if (id < 1 || id > ZabConfig.MAX_MEMBERS) {
                throw new IllegalArgumentException(
                        "the id of a member is 1 to " + ZabConfig.MAX_MEMBERS + ", not " + id);
            }
        }
    }

    /** Creates a list without banned ids. */
    public MemberList(SortedMap<Integer, Entry> members) {
        this(members, Collections.emptySortedSet());
    }

    /** Returns the list of an ensemble that begins with some voters. */
    public static MemberList of(Collection<Integer> voters) {
        SortedMap<Integer, Entry> entries = new TreeMap<>();
        for (int id : voters) {
            entries.put(id, new Entry(Part.VOTER, "", ""));
        }
        return new MemberList(entries);
    }

    /** Returns the ids of the members that count in quorums. */
    public Set<Integer> voters() {
        Set<Integer> voters = new TreeSet<>();
        for (Map.Entry<Integer, Entry> member : members.entrySet()) {
            if (member.getValue().part() == Part.VOTER) {
                voters.add(member.getKey());
            }
        }
        return voters;
    }

    /** Returns whether the member is on the list with this status. */
    public boolean has(int id, Part part) {
        Entry entry = members.get(id);
        return entry != null && entry.part() == part;
    }

    /** Returns why a process may not join by itself; empty if it may. */
    public Optional<String> whyBanned(int id) {
        return banned.contains(id)
                ? Optional.of("an operator has removed member " + id
                        + ". Stop it, or add it again with quorate member observe or quorate member add")
                : Optional.empty();
    }

    /** Returns why a process may not change the members; empty if an operator has chosen it to vote. */
    public Optional<String> whyMayNotChange(int id) {
        if (!members.containsKey(id)) {
            return Optional.of(
                    "member " + id + " is not on the ensemble's list of members: use the configuration of one that is");
        }
        return has(id, Part.OBSERVER)
                ? Optional.of("member " + id + " is an observer, and may not change the members: use one of the voters "
                        + voters() + ", or its configuration")
                : Optional.empty();
    }

    /** Returns the list after a change. */
    MemberList after(MemberChange change) {
        TreeMap<Integer, Entry> changed = new TreeMap<>(members);
        Entry old = members.get(change.member());
        SortedSet<Integer> bans = new TreeSet<>(banned);
        if (change.removes()) {
            changed.remove(change.member());
            if (change.kind() == MemberChange.Kind.BAN) {
                bans.add(change.member());
            }
        } else if (old == null || change.kind() != MemberChange.Kind.JOIN) {
            bans.remove(change.member());
            Part joining = old != null && old.part() == Part.VOTER ? Part.VOTER : Part.JOINING;
            Part part = change.kind() == MemberChange.Kind.ADD ? joining : Part.OBSERVER;
            changed.put(change.member(), new Entry(part, change.address(), change.identity()));
        }
        return new MemberList(changed, bans);
    }

    /** Returns the list in which a member has another status. */
    MemberList with(int id, Part part) {
        TreeMap<Integer, Entry> changed = new TreeMap<>(members);
        changed.computeIfPresent(id, (key, old) -> new Entry(part, old.address(), old.identity()));
        return new MemberList(changed, banned);
    }

    /** Returns the payload of the record as text. */
    public String text() {
        StringBuilder text = new StringBuilder();
        members.forEach((id, entry) -> text.append(id)
                .append(' ')
                .append(entry.part())
                .append(' ')
                .append(entry.address())
                .append(' ')
                .append(entry.identity())
                .append('\n'));
        for (int id : banned) {
            text.append(id).append(' ').append(BANNED).append('\n');
        }
        return text.toString();
    }

    byte[] payload() {
        String text = text();
        ByteBuffer bytes = ByteBuffer.allocate(text.length() * Character.BYTES);
        bytes.asCharBuffer().put(text);
        return bytes.array();
    }

    /**
     * Reads the payload of a record.
     *
     * @throws IllegalArgumentException if it is not a valid list
     */
    public static MemberList of(byte[] payload) {
        if (payload.length % Character.BYTES != 0) {
            throw new IllegalArgumentException("a member list of " + payload.length + " bytes");
        }
        return of(ByteBuffer.wrap(payload).asCharBuffer().toString());
    }

    /**
     * Reads the text of a list; an empty one is {@link #UNCHANGED}.
     *
     * @throws IllegalArgumentException if it is not a valid list
     */
    public static MemberList of(String text) {
        TreeMap<Integer, Entry> entries = new TreeMap<>();
        SortedSet<Integer> banned = new TreeSet<>();
        for (String line : text.lines().toList()) {
            String[] fields = line.split(" ", FIELDS);
            if (fields.length == 2 && fields[1].equals(BANNED)) {
                banned.add(Integer.parseInt(fields[0]));
                continue;
            }
            if (fields.length != FIELDS) {
                throw new IllegalArgumentException("a line of a member list has " + fields.length + " fields");
            }
            entries.put(Integer.parseInt(fields[0]), new Entry(Part.valueOf(fields[1]), fields[2], fields[3]));
        }
        return new MemberList(entries, banned);
    }

    /** Returns the ids with their parts, unless they are voters. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        members.forEach((id, entry) -> text.append(text.length() == 0 ? "" : ", ")
                .append(id)
                .append(entry.part() == Part.VOTER ? "" : " " + entry.part()));
        return "[" + text + "]";
    }
}
