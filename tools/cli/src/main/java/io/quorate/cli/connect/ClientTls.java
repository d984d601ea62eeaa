package io.quorate.cli.connect;

import io.quorate.internal.PemCertificates;
import io.quorate.internal.PemKeys;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.zookeeper.util.PemReader;

/**
 * Turns PEM files into the TLS properties of ZooKeeper's client.
 *
 * <p>That client reads a key only from a file that also contains the certificate, and knows neither PKCS#1 nor SEC 1.
 * It therefore gets a temporary key store. Only the owner may read that file, and its random password stays in memory.
 * The client also gets a temporary copy of the authorities if it would misread their file.
 */
public final class ClientTls implements AutoCloseable {

    private final Map<String, String> properties = new HashMap<>();
    private final List<Path> temporaryFiles = new ArrayList<>();

    private ClientTls(Path authorities) {
        properties.put("zookeeper.client.secure", "true");
        properties.put("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        properties.put("zookeeper.ssl.trustStore.location", authorities.toString());
        properties.put("zookeeper.ssl.trustStore.type", "PEM");
        // Lets the JDK check the server's name. ZooKeeper's own check also accepts the address that DNS returns.
        properties.put("zookeeper.fips-mode", "true");
    }

    /** Returns the settings of a client without a certificate. */
    static ClientTls anonymous(Path authorities) {
        return trusting(authorities, certificates(authorities));
    }

    private static ClientTls trusting(Path authorities, List<X509Certificate> trusted) {
        ClientTls tls = new ClientTls(authorities);
        try {
            // Without a copy, the command also runs on a read-only file system.
            if (!isReadAs(authorities, trusted)) {
                tls.copyAuthorities(trusted);
            }
            return tls;
        } catch (CertificateException e) {
            throw new IllegalArgumentException("cannot use the certificates in " + authorities, e);
        } catch (IOException e) {
            tls.close();
            throw withoutTemporaryFile(e);
        }
    }

    private static boolean isReadAs(Path file, List<X509Certificate> expected) {
        try {
            return PemReader.readCertificateChain(file.toFile()).equals(expected);
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            return false;
        }
    }

    private void copyAuthorities(List<X509Certificate> trusted) throws CertificateException, IOException {
        StringBuilder pem = new StringBuilder();
        for (X509Certificate authority : trusted) {
            pem.append("-----BEGIN CERTIFICATE-----\n")
                    .append(Base64.getMimeEncoder().encodeToString(authority.getEncoded()))
                    .append("\n-----END CERTIFICATE-----\n");
        }
        Path file = Files.writeString(temporaryFile(".pem"), pem);
        properties.put("zookeeper.ssl.trustStore.location", file.toString());
    }

    /** Returns the settings of a client with a certificate. */
    public static ClientTls mutual(Path authorities, Path certificate, Path key) {
        List<X509Certificate> trusted = certificates(authorities);
        List<X509Certificate> chain = certificates(certificate);
        PrivateKey parsed = privateKey(key, chain.get(0).getPublicKey());
        if (!PemKeys.isPair(parsed, chain.get(0).getPublicKey(), new SecureRandom())) {
            throw new IllegalArgumentException(key + " is not the key of the first certificate in " + certificate);
        }
        ClientTls tls = trusting(authorities, trusted);
        try {
            tls.store(parsed, chain.toArray(Certificate[]::new));
            return tls;
        } catch (GeneralSecurityException e) {
            tls.close();
            throw new IllegalArgumentException(
                    "cannot use the key " + key + " with the certificate " + certificate + ": " + e.getMessage(), e);
        } catch (IOException e) {
            tls.close();
            throw withoutTemporaryFile(e);
        }
    }

    private Path temporaryFile(String suffix) throws IOException {
        Path file = Files.createTempFile("quorate-tls-", suffix);
        temporaryFiles.add(file);
        file.toFile().deleteOnExit();
        return file;
    }

    private static UncheckedIOException withoutTemporaryFile(IOException e) {
        return new UncheckedIOException(
                "TLS needs a writable directory for temporary files; set java.io.tmpdir: " + e.getMessage(), e);
    }

    private void store(PrivateKey key, Certificate[] chain) throws GeneralSecurityException, IOException {
        String password = UUID.randomUUID().toString();
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("client", key, password.toCharArray(), chain);
        Path file = temporaryFile(".p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password.toCharArray());
        }
        properties.put("zookeeper.ssl.keyStore.location", file.toString());
        properties.put("zookeeper.ssl.keyStore.type", "PKCS12");
        properties.put("zookeeper.ssl.keyStore.password", password);
    }

    private static List<X509Certificate> certificates(Path file) {
        try {
            List<X509Certificate> all = PemCertificates.parse(read(file));
            if (all.isEmpty()) {
                throw new CertificateException("the file has none");
            }
            return all;
        } catch (CertificateException e) {
            throw new IllegalArgumentException(
                    file + " must contain certificates in PEM, each complete from BEGIN to END", e);
        }
    }

    private static PrivateKey privateKey(Path file, PublicKey certified) {
        try {
            return PemKeys.parse(read(file), certified);
        } catch (InvalidKeySpecException e) {
            throw new IllegalArgumentException(file + " " + e.getMessage(), e);
        }
    }

    private static byte[] read(Path file) {
        if (file.toString().contains("-----BEGIN")) {
            throw new IllegalArgumentException("a TLS option or variable takes the path of a file, not its content");
        }
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + "; check the path and the permissions", e);
        }
    }

    public Map<String, String> properties() {
        return Map.copyOf(properties);
    }

    /** Deletes the temporary files. The client reads them for each connection, so close the backend first. */
    @Override
    public void close() {
        for (Path file : temporaryFiles) {
            // A key store that remains is useless without the password.
            file.toFile().delete();
        }
    }
}
