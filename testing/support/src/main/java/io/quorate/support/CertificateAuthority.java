package io.quorate.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Issues certificates with OpenSSL, in the files and formats of cert-manager. */
public final class CertificateAuthority {

    /** The usages of a member's certificate. */
    public static final String MEMBER = "serverAuth,clientAuth";

    /** The formats that cert-manager uses by default for its two usual algorithms. */
    public enum KeyFormat {
        /** An RSA key. */
        PKCS1,
        /** An elliptic curve key. */
        SEC1,
        /** An RSA key in the only format that ZooKeeper reads. */
        PKCS8
    }

    private final Path directory;

    /** Creates an authority in a new directory. */
    public CertificateAuthority(Path directory) throws IOException, InterruptedException {
        this.directory = Files.createDirectories(directory);
        openssl(
                directory,
                "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650"
                        + " -subj /CN=authority -keyout ca.key -out ca.crt");
    }

    /** Returns a new directory with {@code tls.crt}, {@code tls.key} and {@code ca.crt}. */
    public Path issue(String name, String usages, long days, KeyFormat format)
            throws IOException, InterruptedException {
        Path secret = Files.createTempDirectory(directory, "secret");
        Files.copy(directory.resolve("ca.crt"), secret.resolve("ca.crt"));
        openssl(
                secret,
                switch (format) {
                    case PKCS1 -> "genrsa -traditional -out tls.key 2048";
                    case SEC1 -> "ecparam -name prime256v1 -genkey -noout -out tls.key";
                    case PKCS8 -> "genpkey -algorithm RSA -out tls.key";
                });
        openssl(
                secret,
                "req -x509 -key tls.key -CA ca.crt -CAkey ../ca.key -subj /CN=pod -out tls.crt -days " + days
                        + " -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:" + name
                        + " -addext extendedKeyUsage=" + usages);
        Files.setPosixFilePermissions(secret.resolve("tls.key"), PosixFilePermissions.fromString("r--r-----"));
        return secret;
    }

    private static void openssl(Path at, String arguments) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" "))
                .directory(at.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("openssl " + arguments + " failed: " + output);
        }
    }
}
