package io.quorate.embedded.internal.transport;

import io.quorate.embedded.internal.zab.MemberList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Where the members are reached. It begins with the addresses of the configuration, and learns others from the log.
 *
 * <p>It keeps the addresses of removed members, because a member that was away may still need one of them to learn the
 * present list. The leader refuses them. It also keeps the configured addresses: if the log has a wrong one, an
 * operator needs a quorum to correct it. Thread-safe.
 */
public final class AddressBook {

    private final Map<Integer, PeerAddress> configured;
    private final Map<Integer, PeerAddress> invited;
    private final ClusterIdentity identity = new ClusterIdentity();
    private volatile Map<Integer, PeerAddress> all;
    private volatile List<Integer> initial;
    private volatile MemberList latest = MemberList.UNCHANGED;

    /** Creates a book with the addresses of the configuration. */
    public AddressBook(Map<Integer, PeerAddress> configured) {
        this(configured, Map.of());
    }

    /** Creates a book that also has the addresses of all processes that may ask to become observers. */
    public AddressBook(Map<Integer, PeerAddress> configured, Map<Integer, PeerAddress> invited) {
        this.invited = Map.copyOf(invited);
        this.configured = Map.copyOf(configured);
        this.all = this.configured;
        this.initial = List.copyOf(new TreeSet<>(configured.keySet()));
    }

    /**
     * Sets the members that count until the log names others. By default these are the configured ones.
     *
     * @param ids in increasing order; empty for a process that counts no quorums, and so agrees with any list
     */
    public void beginWith(List<Integer> ids) {
        initial = List.copyOf(ids);
    }

    /** Returns the number of the cluster's last recovery from a lost quorum. Only members with the same connect. */
    public ClusterGeneration generation() {
        return identity.generation();
    }

    /** Returns the identity of the cluster. Only members with the same connect. */
    public ClusterIdentity identity() {
        return identity;
    }

    /** Returns the addresses of all members that may connect. */
    public Map<Integer, PeerAddress> all() {
        return all;
    }

    /** Returns whether the configuration or the log has an address of the member. */
    public boolean knows(int member) {
        return all.containsKey(member);
    }

    /** Returns whether a process may ask to become an observer. */
    public boolean isInvited(int member) {
        return invited.containsKey(member);
    }

    /** Returns the address of a member, and after it the configured one if that differs. */
    public List<PeerAddress> candidates(int member) {
        return Stream.of(all.get(member), configured.get(member), invited.get(member))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /** Returns the last list that this member has learned, committed or not. */
    public MemberList latest() {
        return latest;
    }

    /** Adds the members of a list, and replaces the addresses that it names. */
    public synchronized void learn(MemberList list) {
        Map<Integer, PeerAddress> known = new TreeMap<>(all);
        list.members().forEach((id, entry) -> {
            if (!entry.address().isEmpty()) {
                known.put(id, PeerAddress.parse(entry.address()));
            }
        });
        all = Map.copyOf(known);
        latest = list;
    }

    /** Lets an invited process connect, although no list has named it yet. */
    public synchronized void admit(int member) {
        Map<Integer, PeerAddress> known = new TreeMap<>(all);
        known.computeIfAbsent(member, invited::get);
        all = Map.copyOf(known);
    }

    /** Returns a hash of the initial members, or 0 if the log has changed them. */
    public long listHash() {
        long hash = 17;
        for (int member : initial) {
            hash = hash * 31 + member;
        }
        return initial.isEmpty() || !latest.members().isEmpty() ? 0 : hash;
    }

    /** Returns whether two members may connect: their initial members are equal, or one has the hash 0. */
    public boolean agreesWith(long otherHash) {
        long own = listHash();
        return own == otherHash || own == 0 || otherHash == 0;
    }
}
