package io.quorate.embedded;

import io.quorate.Bytes;
import io.quorate.internal.Printable;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/** Says how the members of an ensemble authenticate each other. Use {@link MutualTls} between machines. */
public sealed interface MemberSecurity {

    /**
     * A secret that all members know. Both ends of a connection prove that they know the secret, without sending it.
     * All later messages are neither encrypted nor signed, so use a shared key only on one machine or for development.
     *
     * @param secret 32 bytes or more, drawn at random
     */
    record SharedKey(Bytes secret) implements MemberSecurity {

        private static final int MIN_BYTES = 32;

        /**
         * Checks the length of the secret.
         *
         * @throws IllegalArgumentException if the secret is shorter than 32 bytes
         */
        public SharedKey {
            if (secret.size() < MIN_BYTES) {
                throw new IllegalArgumentException("a cluster key has at least " + MIN_BYTES + " bytes, not "
                        + secret.size() + "; draw one with: openssl rand -hex 32");
            }
        }
    }

    /**
     * Mutual TLS, version 1.3 or 1.2. All messages are encrypted, and both ends of a connection present a certificate.
     * A certificate is accepted only for the member that {@code principals} maps it to.
     *
     * <p>The files are in PEM format. The member reloads them when they change, so you can replace certificates without
     * a restart.
     *
     * @param certificate the certificate of this member, followed by any intermediate certificates
     * @param privateKey this member's private key, in PKCS#8, PKCS#1 or SEC 1, unencrypted, and not readable by other
     *     users
     * @param trusted the certificates of the authorities that sign members' certificates, one or more
     * @param principals the identity of each member by its id, including this member. An identity is usually a DNS name
     *     from the certificate's subject alternative names, and that name may be a wildcard. An identity can also be
     *     the certificate's whole subject in RFC 2253 format, such as {@code CN=member-1,O=Example}
     */
    record MutualTls(Path certificate, Path privateKey, Path trusted, Map<Integer, String> principals)
            implements MemberSecurity {

        /** Copies the map. */
        public MutualTls {
            Objects.requireNonNull(certificate, "certificate");
            Objects.requireNonNull(privateKey, "privateKey");
            Objects.requireNonNull(trusted, "trusted");
            principals = Map.copyOf(principals);
        }

        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }
}
