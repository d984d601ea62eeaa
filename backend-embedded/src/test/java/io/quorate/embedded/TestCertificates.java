package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Creates the keys and certificates of members in a directory. */
final class TestCertificates {

    static final String PASSWORD = "changeit";

    private final Path directory;

    /** Certificates that sign themselves: what is trusted is the list of all of them but the stranger's. */
    TestCertificates(Path directory) throws Exception {
        this.directory = directory;
        StringBuilder trusted = new StringBuilder();
        for (String name : new String[] {"member-1", "member-2", "member-3", "newer-3", "stranger"}) {
            String subject = name.equals("stranger") || name.equals("newer-3") ? "member-3" : name;
            String certificate = make(name, subject);
            if (!name.equals("stranger")) {
                trusted.append(certificate);
            }
        }
        // Some editors save a file with a byte order mark.
        Files.writeString(resolve("trusted.pem"), "\uFEFF" + trusted);
        Files.writeString(resolve("authorities.pem"), make("authority", "authority", 365));
    }

    Path resolve(String file) {
        return directory.resolve(file);
    }

    private String make(String name, String subject) throws Exception {
        return make(name, subject, 2);
    }

    String make(String name, String subject, int days) throws Exception {
        Path store = resolve(name + ".p12");
        keytool(
                store,
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=" + subject + ",O=Quorate",
                "-ext",
                "san=dns:" + subject + ".example",
                "-ext",
                "bc:c",
                "-validity",
                Integer.toString(days));
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream input = Files.newInputStream(store)) {
            keys.load(input, PASSWORD.toCharArray());
        }
        String certificate = pem("CERTIFICATE", keys.getCertificate("own").getEncoded());
        Files.writeString(resolve(name + ".pem"), certificate);
        key(
                resolve(name + ".key"),
                pem("PRIVATE KEY", keys.getKey("own", PASSWORD.toCharArray()).getEncoded()));
        return certificate;
    }

    /** Runs the JDK's tool on the one key of a store, and returns what it prints. */
    private static String keytool(Path store, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("-alias", "own", "-keystore", store.toString(), "-storepass", PASSWORD));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(said).isZero();
        return said;
    }

    /** Returns a member's certificate as an authority signs it. */
    Path signed(String name, String authority, String... more) throws Exception {
        Path request = resolve(name + ".csr");
        if (!Files.exists(request)) {
            keytool(resolve(name + ".p12"), "-certreq", "-file", request.toString());
        }
        List<String> arguments = new ArrayList<>(List.of("-gencert", "-infile", request.toString(), "-rfc"));
        arguments.addAll(List.of("-ext", "san=dns:" + name + ".example"));
        arguments.addAll(List.of(more));
        if (!arguments.contains("-validity")) {
            arguments.addAll(List.of("-validity", "2"));
        }
        String certificate = keytool(resolve(authority + ".p12"), arguments.toArray(new String[0]));
        return Files.writeString(resolve(name + "-signed.pem"), certificate);
    }

    static Path key(Path file, String text) throws IOException {
        Files.writeString(file, text);
        if (Files.getFileStore(file).supportsFileAttributeView(PosixFileAttributeView.class)) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        return file;
    }

    static String pem(String what, byte[] bytes) {
        return "-----BEGIN " + what + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes) + "\n-----END " + what
                + "-----\n";
    }

    /** Returns the options of a member that may begin a cluster and has this security. */
    static MemberOptions withSecurity(MemberOptions config, MemberSecurity security) {
        return MemberOptions.builder(config.cluster(), config.id(), config.members(), config.directory(), security)
                .electionTimeout(config.electionTimeout())
                .connectionTimeout(config.connectionTimeout())
                .bootstrap(true)
                .build();
    }
}
