package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.txn.AccessList.Identity;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which part of the tree a client of the ZooKeeper port may use, and whether it is the super user.
 *
 * <p>The clients in the members' processes may use any key at any time, and their nodes have no access lists. So a port
 * for other machines protects every path that the operator has not opened.
 *
 * @param openPaths the subtrees for all clients; if empty, the whole tree without TLS, and nothing with TLS
 * @param trustedSubjects the certificates of the clients that may use the whole tree
 * @param superSubject the certificate of the super user
 * @param superDigest the name of the super user, a colon, and the hash of its credentials
 */
public record PortAccess(
        Optional<Set<String>> openPaths,
        Set<String> trustedSubjects,
        Optional<String> superSubject,
        Optional<String> superDigest) {

    /** Has no trusted client and no super user. */
    public static final PortAccess DEFAULT =
            new PortAccess(Optional.empty(), Set.of(), Optional.empty(), Optional.empty());

    /** Returns whether a path is the root or one of its children, and so can be open. */
    public static boolean canOpen(String path) {
        return NodePath.isValid(path) && path.lastIndexOf('/') == 0;
    }

    /** Returns whether no client with TLS can use any node. */
    public boolean admitsNoTlsClient() {
        return openPaths.orElse(Set.of()).isEmpty()
                && trustedSubjects.isEmpty()
                && superSubject.isEmpty()
                && superDigest.isEmpty();
    }

    /** Returns the identities of a client without TLS. */
    Identities identify(String address) {
        return new Identities(
                List.of(new Identity("ip", address)),
                openPaths.map(Subtrees::new).orElse(Subtrees.ALL));
    }

    /** Returns the identities of a client that has shown a certificate. */
    Identities identify(String address, String subject) {
        Identities proven = new Identities(
                List.of(new Identity("ip", address), new Identity("x509", subject)),
                trustedSubjects.contains(subject) ? Subtrees.ALL : new Subtrees(openPaths.orElse(Set.of())));
        return superSubject.filter(subject::equals).isPresent() ? proven.asSuperUser() : proven;
    }

    /** Adds what a client proves by a request. Returns empty if the scheme is unknown or the proof fails. */
    Optional<Identities> authenticate(Identities client, String scheme, byte[] credentials) {
        if (!scheme.equals("digest")) {
            // The connection has proven these two already.
            return Optional.of(client)
                    .filter(known -> (scheme.equals("ip") || scheme.equals("x509")) && known.has(scheme));
        }
        Identity user = Identities.digest(credentials);
        return client.with(user).map(proven -> isSuperUser(user) ? proven.asSuperUser() : proven);
    }

    /** Compares in constant time. */
    private boolean isSuperUser(Identity user) {
        return superDigest.isPresent()
                && MessageDigest.isEqual(
                        user.name().getBytes(StandardCharsets.UTF_8),
                        superDigest.get().getBytes(StandardCharsets.UTF_8));
    }

    /** Omits the digest, from which an attacker could search for the password. */
    @Override
    public String toString() {
        return "PortAccess[openPaths=" + openPaths + ", trustedSubjects=" + trustedSubjects + ", superSubject="
                + superSubject + ", superDigest=" + superDigest.map(unused -> "hidden") + "]";
    }
}
