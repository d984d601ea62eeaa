package io.quorate.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.support.FreePorts;
import io.quorate.support.Gate;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A process of the user {@code nobody} asks {@code quorate serve} for the password in a configuration. */
@Gate
@EnabledOnOs(OS.LINUX)
@Timeout(120)
final class OtherUsersTest {

    private static final String PASSWORD = "correct-horse";
    private static final String IPV4 = "127.0.0.1";
    private static final int ROOT = 0;
    private static final int NOBODY = 65534;

    private final List<Integer> ports = FreePorts.find(3);
    private final int clientPort = ports.get(0);
    private final int inspectorPort = ports.get(1);
    private final Path directory;
    private final Path log;

    @SuppressWarnings("NullAway.Init")
    private Process server;

    OtherUsersTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.log = directory.resolve("log");
    }

    @BeforeEach
    void needsRoot() {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can start a process as another user");
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.destroyForcibly().onExit().join();
        }
    }

    @Test
    void otherUserGetsThePasswordFromNeitherPort() throws Exception {
        serve(directory.resolve("data").toString(), "--config-values");

        assertThat(readConfiguration(ROOT, IPV4)).contains(PASSWORD);
        assertThat(readConfiguration(NOBODY, IPV4)).isEmpty();
        assertThat(readConfiguration(NOBODY, "::ffff:" + IPV4)).isEmpty();
        assertThat(Files.readAllLines(log))
                .filteredOn(line -> line.contains("user id " + NOBODY))
                .singleElement()
                .asString()
                .contains("--all-users", "zookeeper.port", "TLS");

        assertThat(askInspector("GET /api/rows?section=CONFIG&item=shop"))
                .contains("db.password")
                .doesNotContain(PASSWORD);
        assertThat(askInspector("POST /api/config/values")).startsWith("HTTP/1.1 403");
    }

    @Test
    void flagLetsOtherUsersIn() throws Exception {
        serve(directory.resolve("data").toString(), "--all-users");

        assertThat(readConfiguration(NOBODY, IPV4)).contains(PASSWORD);
    }

    @Test
    void memberWithoutAPortInItsSettingsRefusesOtherUsers() throws Exception {
        serve(settings(""));

        assertThat(readConfiguration(NOBODY, IPV4)).isEmpty();
    }

    @Test
    void portInTheSettingsLetsOtherUsersIn() throws Exception {
        serve(settings("zookeeper.port=" + clientPort));

        assertThat(readConfiguration(NOBODY, IPV4)).contains(PASSWORD);
    }

    private String settings(String line) throws IOException {
        Path key = Files.writeString(Files.createTempFile(directory, "key", ""), "5a".repeat(32));
        List<String> lines = List.of(
                "cluster=shop",
                "member=1",
                "directory=data",
                "bootstrap=true",
                "member.1=" + IPV4 + ":" + ports.get(2),
                "key.file=" + key.getFileName(),
                line);
        return "--config=" + Files.write(directory.resolve("member.properties"), lines);
    }

    private void serve(String... arguments) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(Commands.java());
        words.addAll(List.of(QuorateCommand.class.getName(), "serve"));
        words.addAll(List.of("--port=" + clientPort, "--inspector-port=" + inspectorPort));
        words.addAll(List.of(arguments));
        server = new ProcessBuilder(words).redirectError(log.toFile()).start();
        assertThat(server.inputReader(ISO_8859_1).readLine())
                .as(Files.readString(log))
                .contains("zookeeper://");
        try (Quorate quorate = Quorate.open("zookeeper://" + IPV4 + ":" + clientPort)) {
            quorate.configPublisher("shop").publish(ConfigUpdate.create().set("db.password", PASSWORD));
        }
    }

    /** Opens a session, reads the first revision, and closes the session. Returns all replies. */
    private String readConfiguration(int user, String host) throws IOException {
        byte[] path = "/config-revisions/shop/1".getBytes(ISO_8859_1);
        ByteBuffer requests = ByteBuffer.allocate(48 + 17 + path.length + 12);
        requests.putInt(44).putInt(0).putLong(0).putInt(30_000).putLong(0);
        requests.putInt(16).put(new byte[16]);
        requests.putInt(13 + path.length).putInt(1).putInt(4);
        requests.putInt(path.length).put(path).put((byte) 0);
        requests.putInt(8).putInt(2).putInt(-11);
        return exchange(user, host, clientPort, requests.array());
    }

    private String askInspector(String request) throws IOException {
        String text = request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
        return exchange(NOBODY, IPV4, inspectorPort, text.getBytes(ISO_8859_1));
    }

    /** Uses a shell as the client, because another user may be unable to read the class path. */
    private static String exchange(int user, String host, int port, byte[] request) throws IOException {
        Process client = new ProcessBuilder(
                        "setpriv",
                        "--reuid=" + user,
                        "--regid=" + user,
                        "--clear-groups",
                        "bash",
                        "-c",
                        "exec 3<>/dev/tcp/" + host + "/" + port + "; cat >&3; cat <&3")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            try (OutputStream input = client.getOutputStream()) {
                input.write(request);
            }
            return new String(client.getInputStream().readAllBytes(), ISO_8859_1);
        } finally {
            client.destroyForcibly();
        }
    }
}
