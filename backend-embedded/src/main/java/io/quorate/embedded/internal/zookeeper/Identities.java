package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.AccessList.Grant;
import io.quorate.embedded.internal.tree.txn.AccessList.Identity;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The identities that a ZooKeeper client has authenticated with: its address, its certificate, and {@code digest}
 * credentials. The access lists of nodes are checked against them. Immutable.
 *
 * @param all the identities, beginning with the address
 * @param subtrees the part of the tree that they admit the client to
 */
record Identities(List<Identity> all, Subtrees subtrees) {

    /** The most identities of a connection, and the most bytes of each. Every write carries them to the leader. */
    private static final int MAX = 20;

    private static final int MAX_BYTES = 1024;

    /** The most entries of an access list, which grows when it names all identities of a client. */
    private static final int MAX_GRANTS = 1000;

    private static final Comparator<Grant> GRANT_ORDER = Comparator.comparingInt(Grant::permissions)
            .thenComparing(grant -> grant.to().scheme())
            .thenComparing(grant -> grant.to().name());

    static final LimitLog.Reached LIMIT = new LimitLog.Reached(
            MAX, "identities of one connection, of " + MAX_BYTES + " characters each", "use more connections");

    /** Copies the list. */
    Identities {
        all = List.copyOf(all);
    }

    /** Creates the identities of a client that may use the whole tree. */
    Identities(List<Identity> all) {
        this(all, Subtrees.ALL);
    }

    /** Returns the identity of a user with a password, which are separated by a colon. */
    static Identity digest(byte[] credentials) {
        String user = new String(credentials, StandardCharsets.UTF_8).split(":", 2)[0];
        return new Identity("digest", user + ":" + Base64.getEncoder().encodeToString(sha1(credentials)));
    }

    boolean has(String scheme) {
        return all.stream().anyMatch(identity -> identity.scheme().equals(scheme));
    }

    /**
     * Returns the identities with that of the super user, who may do everything. The subtrees become the whole tree.
     */
    Identities asSuperUser() {
        LinkedHashSet<Identity> more = new LinkedHashSet<>(all);
        more.add(AccessList.SUPER_USER);
        return new Identities(List.copyOf(more));
    }

    /** Adds an identity. Empty if it is too long, or if there are too many. */
    Optional<Identities> with(Identity identity) {
        LinkedHashSet<Identity> more = new LinkedHashSet<>(all);
        more.add(identity);
        boolean tooMany = more.size() > MAX || identity.name().length() > MAX_BYTES;
        return tooMany ? Optional.empty() : Optional.of(new Identities(List.copyOf(more), subtrees));
    }

    private static byte[] sha1(byte[] credentials) {
        try {
            // Access lists contain these hashes, so no other algorithm would do.
            return MessageDigest.getInstance("SHA-1").digest(credentials);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-1", e);
        }
    }

    boolean may(int permissions, AccessList access) {
        return access.allows(all, permissions);
    }

    /** Returns whether the client may learn of a node with an access list, and of its changes. */
    boolean mayRead(String path, AccessList access) {
        return subtrees.shows(path) && may(AccessList.READ, access);
    }

    /**
     * Returns the access list that a client asks for. Its entries of the scheme {@code auth} stand for the identities
     * that the client has proven.
     *
     * @return empty if the list is not valid
     */
    Optional<AccessList> resolve(List<Grant> asked) {
        List<Grant> grants = expand(asked);
        return grants.isEmpty() || grants.size() > MAX_GRANTS ? Optional.empty() : Optional.of(new AccessList(grants));
    }

    /** Returns the limit that an access list exceeds, or {@code null}. */
    LimitLog.@Nullable Reached exceededBy(List<Grant> asked) {
        return expand(asked).size() > MAX_GRANTS
                ? LimitLog.Reached.ofSize(MAX_GRANTS, "entries of an access list")
                : null;
    }

    /** Returns the grants up to the first one that exceeds the limit; none if one is not valid. */
    @SuppressWarnings("MixedMutabilityReturnType")
    private List<Grant> expand(List<Grant> asked) {
        List<Grant> grants = new ArrayList<>();
        // A client can choose grants with equal hashes, which would make a hash set take quadratic time.
        Set<Grant> seen = new TreeSet<>(GRANT_ORDER);
        for (Grant grant : asked) {
            if (!seen.add(grant)) {
                continue;
            }
            int before = grants.size();
            if (grant.to().scheme().equals("auth")) {
                all.stream()
                        .filter(identity -> !identity.scheme().equals("ip") && identity.isValid())
                        .forEach(identity -> grants.add(new Grant(grant.permissions(), identity)));
            } else if (grant.to().isValid()) {
                grants.add(grant);
            }
            if (grants.size() == before) {
                return List.of();
            } else if (grants.size() > MAX_GRANTS) {
                break;
            }
        }
        return grants;
    }

    /** Returns the estimated heap of the identities. */
    long heapBytes() {
        return all.stream()
                .mapToLong(identity -> 128 + 2L * identity.name().length())
                .sum();
    }
}
