package io.quorate.cli.connect;

import io.quorate.internal.PemKeys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Turns PEM files into the TLS properties of ZooKeeper's client.
 *
 * <p>That client reads a key only from a file that also contains the certificate, and knows neither PKCS#1 nor SEC 1.
 * It therefore gets a temporary key store. Only the owner may read that file, and its random password stays in memory.
 */
public final class ClientTls implements AutoCloseable {

    private final Map<String, String> properties = new HashMap<>();
    private @Nullable Path keyStore;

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
        // ZooKeeper's client would report a wrong file only as a timeout.
        certificates(authorities);
        return new ClientTls(authorities);
    }

    /** Returns the settings of a client with a certificate. */
    public static ClientTls mutual(Path authorities, Path certificate, Path key) {
        ClientTls tls = anonymous(authorities);
        Certificate[] chain = certificates(certificate);
        String pem = new String(read(key), StandardCharsets.ISO_8859_1);
        try {
            PrivateKey parsed = PemKeys.parse(pem, chain[0].getPublicKey());
            if (!isPair(parsed, chain[0].getPublicKey())) {
                throw new IllegalArgumentException(key + " is not the key of the first certificate in " + certificate);
            }
            tls.store(parsed, chain);
            return tls;
        } catch (InvalidKeySpecException e) {
            throw new IllegalArgumentException(key + " " + e.getMessage(), e);
        } catch (GeneralSecurityException e) {
            tls.close();
            throw new IllegalArgumentException(
                    "cannot use the key " + key + " with the certificate " + certificate + ": " + e.getMessage(), e);
        } catch (IOException e) {
            tls.close();
            throw new UncheckedIOException(
                    "TLS needs a writable directory for temporary files; set java.io.tmpdir: " + e.getMessage(), e);
        }
    }

    private static boolean isPair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> key.getAlgorithm();
                });
        signature.initSign(key);
        byte[] signed = signature.sign();
        try {
            signature.initVerify(certified);
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException e) {
            return false;
        }
    }

    private void store(PrivateKey key, Certificate[] chain) throws GeneralSecurityException, IOException {
        String password = UUID.randomUUID().toString();
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("client", key, password.toCharArray(), chain);
        Path file = Files.createTempFile("quorate-tls-", ".p12");
        keyStore = file;
        file.toFile().deleteOnExit();
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password.toCharArray());
        }
        properties.put("zookeeper.ssl.keyStore.location", file.toString());
        properties.put("zookeeper.ssl.keyStore.type", "PKCS12");
        properties.put("zookeeper.ssl.keyStore.password", password);
    }

    private static Certificate[] certificates(Path file) {
        try {
            Certificate[] all = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(read(file)))
                    .toArray(Certificate[]::new);
            if (all.length == 0) {
                throw new CertificateException("the file is empty");
            }
            return all;
        } catch (CertificateException e) {
            throw new IllegalArgumentException(file + " must contain certificates in PEM, and nothing else", e);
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

    /** Deletes the key store. The client reads it for each connection, so close the backend first. */
    @Override
    public void close() {
        if (keyStore != null) {
            // A file that remains is useless without the password.
            keyStore.toFile().delete();
        }
    }
}
