package io.quorate.embedded.internal.transport.security;

import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.security.auth.x500.X500Principal;

/**
 * The parts of a certificate that decide whether it belongs to a member.
 *
 * @param subject the full subject, as in RFC 2253
 * @param names the subject and the alternative DNS names
 * @param forMembers whether it is valid for both servers and clients, as each member's certificate is
 */
public record PeerCertificate(String subject, Set<String> names, PublicKey key, boolean forMembers) {

    private static final int DNS_NAME = 2;
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9-]+(\\.[A-Za-z0-9.-]+)");

    /**
     * Reads a certificate.
     *
     * @throws SSLPeerUnverifiedException if its names cannot be read
     */
    public static PeerCertificate of(X509Certificate certificate) throws SSLPeerUnverifiedException {
        String subject = certificate.getSubjectX500Principal().getName(X500Principal.RFC2253);
        Set<String> names = new HashSet<>(Set.of(subject));
        try {
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            if (alternatives != null) {
                for (List<?> alternative : alternatives) {
                    if (alternative.get(0).equals(DNS_NAME)) {
                        names.add(String.valueOf(alternative.get(1)));
                    }
                }
            }
            return new PeerCertificate(
                    subject, names, certificate.getPublicKey(), TlsFiles.isForServersAndClients(certificate));
        } catch (CertificateParsingException e) {
            throw new SSLPeerUnverifiedException("a certificate has names that cannot be read");
        }
    }

    /** Returns whether a member with this identity may use the certificate. */
    public boolean fits(String identity) {
        return forMembers && !identity.isEmpty() && (names.contains(identity) || hasWildcardFor(identity));
    }

    /** A wildcard stands for exactly the first label of a host name (RFC 9525, section 6.3). */
    private boolean hasWildcardFor(String identity) {
        Matcher host = HOST.matcher(identity);
        return host.matches() && names.contains("*" + host.group(1));
    }
}
