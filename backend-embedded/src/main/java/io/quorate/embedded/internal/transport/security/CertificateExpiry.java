package io.quorate.embedded.internal.transport.security;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Warns of certificates that expire soon or have expired: those of this member, those that other members showed last,
 * and those of the authorities that signed them.
 *
 * <p>There is no warning for an authority that signed none of these certificates. So the old authority can stay in the
 * files while operators replace it. Thread-safe.
 */
final class CertificateExpiry {

    static final Duration WARNING = Duration.ofDays(30);

    /** Warns only in the last quarter of a lifetime, because cert-manager normally renews when a third is left. */
    private static final int PARTS_OF_LIFE = 4;

    /**
     * The number of certificates of one chain whose claim to a trusted issuer is verified. An honest chain needs the
     * second attempt if the authority has certified its own new key.
     */
    private static final int MAX_CLAIMS = 2;

    private final LongSupplier wallMillis;
    private final Map<Integer, List<X509Certificate>> shown = new ConcurrentSkipListMap<>();
    private volatile List<X509Certificate> trusted = List.of();

    CertificateExpiry(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    /**
     * Sets the certificates of this member and of the authorities from its files. Other members may trust another
     * authority.
     */
    void loaded(int self, List<X509Certificate> own, List<X509Certificate> authorities) {
        trusted = List.copyOf(authorities);
        shown.put(self, List.copyOf(own));
    }

    /** Stores the certificates that another member has shown. The caller has them from {@link #genuinePart}. */
    void show(int member, List<X509Certificate> genuine) {
        shown.put(member, List.copyOf(genuine));
    }

    /** Forgets the certificates of members that were removed. */
    void forget(Predicate<Integer> isRemoved) {
        shown.keySet().removeIf(isRemoved);
    }

    Optional<String> alert() {
        Stream<String> members = shown.keySet().stream().flatMap(member -> alert(member, WARNING).stream());
        Stream<String> authorities = shown.values().stream()
                .flatMap(chain -> authority(chain).stream())
                .distinct()
                .filter(authority -> endsWithin(authority, WARNING))
                .filter(authority -> shown.values().stream().noneMatch(chain -> chain.contains(authority)))
                .map(authority -> "all members need a new authority: " + sentence(authority)
                        + ". Add a new one to all tls.trusted files, then replace the certificates of the members");
        return Stream.concat(members, authorities).reduce((first, second) -> first + "; " + second);
    }

    /** Returns the warning about a member's certificate, if it ends within a time. */
    private Optional<String> alert(int member, Duration time) {
        return shown.getOrDefault(member, List.of()).stream()
                .filter(certificate -> endsWithin(certificate, time))
                .min(Comparator.comparing(CertificateExpiry::end))
                .map(certificate -> "member " + member + " needs a new certificate: " + sentence(certificate)
                        + ". Replace the files of tls.certificate and tls.key there; a restart is not needed");
    }

    /** Returns advice for the operator if a member's certificate has expired. */
    Optional<String> expired(int member) {
        return alert(member, Duration.ZERO);
    }

    private String sentence(X509Certificate certificate) {
        Instant end = end(certificate);
        return certificate.getSubjectX500Principal() + (end.isAfter(now()) ? " expires on " : " expired on ") + end;
    }

    private boolean endsWithin(X509Certificate certificate, Duration time) {
        Duration life = Duration.between(certificate.getNotBefore().toInstant(), end(certificate));
        return !end(certificate).isAfter(now().plus(Collections.min(List.of(time, life.dividedBy(PARTS_OF_LIFE)))));
    }

    private Instant now() {
        return Instant.ofEpochMilli(wallMillis.getAsLong());
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    /** Returns the trusted certificate that signed a chain, regardless of the dates. */
    private Optional<X509Certificate> authority(List<X509Certificate> chain) {
        List<X509Certificate> genuine = genuinePart(chain);
        return genuine.isEmpty() ? Optional.empty() : trustedIssuer(genuine.get(genuine.size() - 1));
    }

    /**
     * Returns the certificates that lead from the first one of a chain to a trusted authority, regardless of their
     * dates. Returns none if there is no such path.
     *
     * <p>The chain may come from a stranger, whose key can make a single verification take hours. So this method
     * verifies from the authority downwards, and uses a key only after it has verified the certificate of that key.
     */
    List<X509Certificate> genuinePart(List<X509Certificate> chain) {
        int top = IntStream.range(0, chain.size())
                .filter(i -> claimsTrust(chain.get(i)))
                .limit(MAX_CLAIMS)
                .filter(i -> trustedIssuer(chain.get(i)).isPresent())
                .findFirst()
                .orElse(-1);
        if (top < 0) {
            return List.of();
        }
        for (int i = top; i > 0; i--) {
            boolean isAuthority = chain.get(i).getBasicConstraints() >= 0;
            if (!isAuthority || !hasSigned(chain.get(i), chain.get(i - 1))) {
                return List.of();
            }
        }
        return chain.subList(0, top + 1);
    }

    /** Returns whether a certificate is trusted, or names a trusted issuer. Verifies no signature. */
    private boolean claimsTrust(X509Certificate certificate) {
        return trusted.stream().anyMatch(each -> each.equals(certificate) || isNamedAsIssuer(each, certificate));
    }

    private static boolean isNamedAsIssuer(X509Certificate issuer, X509Certificate certificate) {
        return issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    /** Returns the trusted certificate that has signed a certificate, or that equals it. */
    private Optional<X509Certificate> trustedIssuer(X509Certificate certificate) {
        return trusted.stream()
                .filter(each -> each.equals(certificate) || hasSigned(each, certificate))
                .findFirst();
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        if (!isNamedAsIssuer(issuer, certificate)) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
