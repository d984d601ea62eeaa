package io.quorate.embedded.internal.transport.security;

import io.quorate.embedded.internal.zab.MemberList;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import java.util.function.IntPredicate;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Authenticates the connections between members by a shared key, certificates, or both. Thread-safe. */
public interface PeerSecurity {

    /**
     * A socket that is ready for the handshake.
     *
     * @param certified checks whether the certificate of the other end has the identity of a member
     * @param certificate that certificate, or {@code null} if members use none
     */
    record Secured(
            Socket socket, IntPredicate certified, @Nullable PeerCertificate certificate) {

        /** Describes the other end, which says that it is a member, for the log. */
        public String describe(int member) {
            return "member " + member + " at " + socket.getInetAddress().getHostAddress() + " (with "
                    + (certificate == null ? "the cluster key" : "the certificate \"" + certificate.subject() + "\"")
                    + ")";
        }
    }

    /** Reads the files, if there are any. Called once, before the first connection. */
    default void open() throws IOException {}

    /** Returns the cluster key, or {@code null} if only certificates authenticate members. */
    @Nullable
    ClusterKey key();

    /**
     * Secures a connection. It may block; the caller limits the time by closing the socket.
     *
     * @param accepted whether the other end has opened the connection
     * @throws IOException if the other end cannot be trusted
     */
    Secured secure(Socket socket, boolean accepted) throws IOException;

    /**
     * Returns whether a certificate with the identity of a member needs no further check. A host name is not enough,
     * because other programs on that host may have it, too.
     */
    default boolean isConclusive(PeerCertificate shown, int member) {
        return false;
    }

    /** Learns the names in the certificates of members that the log has added. */
    default void learn(MemberList members) {}

    /**
     * Returns this end of TLS for a connection that a ZooKeeper client has opened. The client has to show a certificate
     * that a trusted authority has signed.
     *
     * @throws IllegalStateException if this member has no certificate
     */
    default SSLEngine engineForClient() {
        throw new IllegalStateException("this member has no certificate to show to clients");
    }

    /** Returns a warning about certificates that expire soon or have expired. Reads changed files again. */
    default Optional<String> alert() {
        return Optional.empty();
    }

    /** Returns the reason why other members refuse this one, if it is certain. */
    default Optional<String> whyOthersRefuse() {
        return Optional.empty();
    }

    /** Returns security by a cluster key alone. It authenticates the members, but does not encrypt the messages. */
    static PeerSecurity sharedKey(ClusterKey key) {
        return new PeerSecurity() {
            @Override
            public ClusterKey key() {
                return key;
            }

            @Override
            public Secured secure(Socket socket, boolean accepted) {
                return new Secured(socket, member -> true, null);
            }
        };
    }
}
