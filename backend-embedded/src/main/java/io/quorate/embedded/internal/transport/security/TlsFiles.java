package io.quorate.embedded.internal.transport.security;

import static io.quorate.internal.Printable.printable;

import io.quorate.internal.EscapingLogger;
import io.quorate.internal.PemCertificates;
import io.quorate.internal.PemKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The PEM files for a member's certificates. It reads and checks them, and builds the TLS context. Immutable.
 *
 * @param certificate the member's certificate, followed by the intermediate ones
 * @param privateKey its private key in PKCS#8, PKCS#1 or SEC 1, which may be in the same file
 * @param trusted the certificates of the authorities
 */
public record TlsFiles(Path certificate, Path privateKey, Path trusted) {

    private static final Logger log = EscapingLogger.of(TlsFiles.class);
    private static final long MAX_BYTES = 1 << 20;

    /** Java's name for the key exchange of TLS 1.3, which does not depend on the certificate. */
    private static final String ANY_KEY_EXCHANGE = "UNKNOWN";

    // The purposes of a certificate (RFC 5280, 4.2.1.12).
    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final String SERVER = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT = "1.3.6.1.5.5.7.3.2";

    record Loaded(SSLContext context, List<X509Certificate> own, List<X509Certificate> authorities) {}

    /** Returns the times, the sizes and the targets of the files, which change with their content. */
    List<Object> stamp() throws IOException {
        List<Object> stamp = new ArrayList<>();
        for (Path file : List.of(certificate, privateKey, trusted)) {
            try {
                stamp.add(Files.getLastModifiedTime(file));
                stamp.add(Files.size(file));
                stamp.add(file.toRealPath());
            } catch (NoSuchFileException e) {
                throw invalid(file + " does not exist", e);
            }
        }
        return stamp;
    }

    /**
     * Reads the files.
     *
     * @param now the time at which the member's certificate must be valid
     * @param reason returns an explanation for a refused certificate, or an empty text
     * @throws IOException with the name of the invalid file
     */
    Loaded load(SecureRandom random, Instant now, Function<X509Certificate[], String> reason) throws IOException {
        char[] password = new char[0];
        try {
            List<X509Certificate> own = certificates(certificate);
            PrivateKey key = key(own.get(0).getPublicKey());
            if (!PemKeys.isPair(key, own.get(0).getPublicKey(), random)) {
                // While an operator replaces both files, one may still be the old one.
                throw invalid(
                        privateKey + " is not the private key of the certificate in " + certificate
                                + ": replace both, the key first, or configure the right files",
                        null);
            }
            KeyStore store = empty();
            store.setKeyEntry("member", key, password, own.toArray(new Certificate[0]));
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, password);

            List<X509Certificate> authorities = certificates(trusted);
            KeyStore others = empty();
            for (X509Certificate authority : authorities) {
                others.setCertificateEntry("authority-" + others.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(others);
            checkUsable(own.get(0), now);
            // There is one manager for each type of certificate, and all of these have the same type.
            X509ExtendedTrustManager java = (X509ExtendedTrustManager) trust.getTrustManagers()[0];
            checkWhetherTrusted(own, java);

            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), new TrustManager[] {new ExplainingTrust(java, reason)}, random);
            return new Loaded(context, own, authorities);
        } catch (GeneralSecurityException e) {
            throw invalid(certificate + ", " + privateKey + " and " + trusted + " do not match: " + e.getMessage(), e);
        }
    }

    private static IOException invalid(String why, @Nullable Exception cause) {
        return new IOException(printable(why), cause);
    }

    /** Checks the requirements of all other members. The certificate is used as a server's and as a client's. */
    private void checkUsable(X509Certificate own, Instant now) throws IOException, CertificateException {
        try {
            own.checkValidity(Date.from(now));
        } catch (CertificateExpiredException | CertificateNotYetValidException e) {
            throw invalid(
                    certificate + " is valid from " + own.getNotBefore().toInstant() + " to "
                            + own.getNotAfter().toInstant() + "; use one that is valid now",
                    e);
        }
        if (!isForServersAndClients(own)) {
            throw invalid(
                    certificate + " is not for both servers and clients, but members are both: create it"
                            + " with extendedKeyUsage=serverAuth,clientAuth",
                    null);
        }
    }

    static boolean isForServersAndClients(X509Certificate certificate) throws CertificateParsingException {
        List<String> usages = certificate.getExtendedKeyUsage();
        return usages == null || usages.contains(ANY_USAGE) || usages.containsAll(List.of(SERVER, CLIENT));
    }

    /**
     * Warns if this member would not trust its own certificate. Others may trust it while authorities are being
     * replaced.
     */
    private void checkWhetherTrusted(List<X509Certificate> own, X509ExtendedTrustManager java) {
        try {
            java.checkClientTrusted(own.toArray(new X509Certificate[0]), ANY_KEY_EXCHANGE);
        } catch (CertificateException e) {
            log.warn(
                    "members that trust the authorities in {} will refuse {}: {}",
                    trusted,
                    certificate,
                    e.getMessage());
        }
    }

    private static KeyStore empty() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static byte[] bytes(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            throw invalid(file + " is not readable for this user; in Kubernetes, set fsGroup", null);
        }
        if (Files.size(file) > MAX_BYTES) {
            throw invalid(file + " exceeds " + MAX_BYTES + " bytes, which is too long for certificates", null);
        }
        return Files.readAllBytes(file);
    }

    private static List<X509Certificate> certificates(Path file) throws IOException {
        try {
            List<X509Certificate> found = PemCertificates.parse(bytes(file));
            if (found.isEmpty()) {
                throw invalid(file + " contains no certificate in PEM format", null);
            }
            return found;
        } catch (CertificateException e) {
            throw invalid(file + " contains an invalid certificate: " + e.getMessage(), e);
        }
    }

    private PrivateKey key(PublicKey certified) throws IOException {
        OwnerOnly.check(privateKey);
        try {
            return PemKeys.parse(bytes(privateKey), certified);
        } catch (InvalidKeySpecException e) {
            throw invalid(privateKey + " " + e.getMessage(), e);
        }
    }
}
