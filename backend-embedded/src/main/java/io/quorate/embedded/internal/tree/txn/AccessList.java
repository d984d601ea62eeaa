package io.quorate.embedded.internal.tree.txn;

import java.lang.ref.WeakReference;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Says who may do what with a node, as ZooKeeper's access control lists do. It binds the clients of a ZooKeeper port.
 * The sessions of this process may read and change every node.
 *
 * <p>Immutable and thread-safe. One request may use the same list thousands of times, so a list computes its size and
 * digest once, and a large one caches its last check.
 */
public final class AccessList {

    /** The permission to read a node, its children and its access list. */
    public static final int READ = 1;

    /** The permission to replace the value of a node. */
    public static final int WRITE = 2;

    /** The permission to create children of a node. */
    public static final int CREATE = 4;

    /** The permission to delete children of a node. */
    public static final int DELETE = 8;

    /** The permission to replace the access list of a node. */
    public static final int ADMIN = 16;

    private static final int ALL = READ | WRITE | CREATE | DELETE | ADMIN;

    private static final Identity ANYONE = new Identity("world", "anyone");

    /** The identity that has every permission for every node. No access list can name it. */
    public static final Identity SUPER_USER = new Identity("super", "");

    /** Lets every client do everything, and takes no memory. */
    public static final AccessList OPEN = new AccessList(List.of(new Grant(ALL, ANYONE)));

    /** Lets every client read. */
    public static final AccessList READ_ONLY = new AccessList(List.of(new Grant(READ, ANYONE)));

    private static final String ADDRESS = "ip";
    private static final String DIGEST = "digest";

    /** The estimated heap of a grant without its texts. */
    private static final int GRANT_BYTES = 120;

    /** The permissions that the list gives to the client that asked last. */
    private static final class LastCheck extends WeakReference<List<Identity>> {
        final int permissions;

        LastCheck(List<Identity> client, int permissions) {
            super(client);
            this.permissions = permissions;
        }
    }

    /** The size from which a list remembers its last check. A smaller one is checked faster than that. */
    private static final int REMEMBERING_BYTES = 1024;

    private final List<Grant> grants;
    private final int bytes;

    /** The part of a node's digest that covers this list. */
    public final long digest;

    private volatile @Nullable LastCheck lastCheck;

    /**
     * Identities that a client has proven, or to which an access list gives rights.
     *
     * @param scheme {@code world}, {@code ip}, {@code digest} or {@code x509}
     * @param name what the scheme makes of it: an address, a user with the hash of the password, or the subject of a
     *     certificate
     */
    public record Identity(String scheme, String name) {

        /** Returns the identity without the hash of a password. */
        public Identity masked() {
            return scheme.equals(DIGEST) ? new Identity(scheme, name.replaceAll(":.*", ":x")) : this;
        }

        /** Returns whether an access list may name this identity. */
        public boolean isValid() {
            return switch (scheme) {
                case "world" -> equals(ANYONE);
                case DIGEST -> name.split(":").length == 2;
                case ADDRESS -> AddressRange.parse(name) != null;
                case "x509" -> !name.isEmpty();
                default -> false;
            };
        }

        /** Returns whether a client has this identity, or an address in this range. */
        private boolean covers(List<Identity> client, @Nullable AddressRange address) {
            if (scheme.equals(ADDRESS)) {
                AddressRange range = AddressRange.parse(name);
                return range != null && address != null && range.contains(address);
            }
            for (int i = 0; i < client.size(); i++) {
                // Strings cache their hashes, and long names may differ only at the end.
                Identity proven = client.get(i);
                if (proven.name.hashCode() == name.hashCode() && isSame(proven)) {
                    return true;
                }
            }
            return isSame(ANYONE);
        }

        private boolean isSame(Identity other) {
            return scheme.equals(other.scheme) && name.equals(other.name);
        }

        /** Hides the hash of a password. */
        @Override
        public String toString() {
            return scheme + ":" + masked().name;
        }
    }

    /**
     * An entry.
     *
     * @param permissions the sum of the permissions above
     */
    public record Grant(int permissions, Identity to) {}

    /**
     * Creates a list.
     *
     * @param grants one or more, in the order that the client has chosen
     */
    public AccessList(List<Grant> grants) {
        this.grants = List.copyOf(grants);
        if (grants.isEmpty()) {
            throw new IllegalArgumentException("an access list must have an entry");
        }
        int sum = 0;
        for (Grant grant : grants) {
            sum += GRANT_BYTES + grant.to.scheme.length() + grant.to.name.length();
        }
        boolean open = grants.size() == 1
                && grants.get(0).permissions == ALL
                && grants.get(0).to.isSame(ANYONE);
        this.bytes = open ? 0 : sum;
        this.digest = open ? 0 : digest(grants);
    }

    /** Returns the entries in the order that the client has chosen. */
    public List<Grant> grants() {
        return grants;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof AccessList list && digest == list.digest && grants.equals(list.grants));
    }

    @Override
    public int hashCode() {
        return Long.hashCode(digest);
    }

    @Override
    public String toString() {
        return "AccessList" + grants;
    }

    /**
     * Returns whether a client has one of the permissions, given by their sum.
     *
     * @param client an unmodifiable list with at most one address; repeated checks with the same object take constant
     *     time
     */
    public boolean allows(List<Identity> client, int permissions) {
        if (isOpen() || client.contains(SUPER_USER)) {
            return true;
        }
        LastCheck last = lastCheck;
        if (last != null && last.refersTo(client)) {
            return (last.permissions & permissions) != 0;
        }
        int granted = grantedTo(client);
        if (bytes >= REMEMBERING_BYTES) {
            lastCheck = new LastCheck(client, granted);
        }
        return (granted & permissions) != 0;
    }

    private int grantedTo(List<Identity> client) {
        AddressRange address = null;
        for (Identity proven : client) {
            address = proven.scheme.equals(ADDRESS) ? AddressRange.parse(proven.name) : address;
        }
        int granted = 0;
        for (Grant grant : grants) {
            if ((grant.permissions & ~granted) != 0 && grant.to.covers(client, address)) {
                granted |= grant.permissions;
            }
        }
        return granted;
    }

    /** Returns whether this list allows every client everything. */
    public boolean isOpen() {
        return bytes == 0;
    }

    /** Returns the estimated heap in bytes; 0 for an open list. */
    public int sizeInBytes() {
        return bytes;
    }

    /** Returns the hash of an access list that is not open. That of an open one is 0. */
    private static long digest(List<Grant> grants) {
        long hash = 0;
        for (Grant grant : grants) {
            Identity to = grant.to();
            hash = Hashes.text(Hashes.text(hash + grant.permissions() * Hashes.K1, to.scheme()), to.name());
        }
        return hash;
    }
}
