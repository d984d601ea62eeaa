package io.quorate.port;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.embedded.testing.InstanceSpec;
import io.quorate.embedded.testing.TestingCluster;
import io.quorate.embedded.testing.TestingServer;
import io.quorate.embedded.testing.TestingZooKeeperServer;
import io.quorate.support.Gate;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The classes that replace those of {@code curator-test}. */
final class TestingServerTest {

    private static final int STARTS = 100;

    @TempDir
    private Path directory = Path.of("set by JUnit");

    private static String ask(TestingServer server, String word) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.getPort())) {
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    /** Returns the number of open files, to which sockets belong, or 0 where the system does not say. */
    private static long openFiles() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getOpenFileDescriptorCount()
                : 0;
    }

    private static int threads() {
        return Thread.getAllStackTraces().size();
    }

    @Gate
    @Test
    void hundredStartsLeaveNoThreadPortOrFile() throws IOException {
        // Other tests of this process may start or end a few threads and files meanwhile.
        long mostFiles = openFiles() + STARTS / 2;
        int mostThreads = threads() + STARTS / 2;
        List<File> directories = new ArrayList<>();
        for (int i = 0; i < STARTS; i++) {
            try (TestingServer server = new TestingServer()) {
                assertThat(ask(server, "ruok")).isEqualTo("imok");
                directories.add(server.getTempDirectory());
                assertThat(directories.get(i)).exists();
            }
        }
        assertThat(directories).noneMatch(File::exists);
        assertThat(openFiles()).isLessThan(mostFiles);
        assertThat(threads()).isLessThan(mostThreads);
    }

    @Test
    void portIsFreeForAnotherServerOnlyWhileTheServerIsStopped() throws IOException {
        try (TestingServer server = new TestingServer(false)) {
            int port = server.getPort();
            assertThat(ask(server, "ruok")).isEmpty();
            assertThatThrownBy(() -> new TestingServer(port)).isInstanceOf(UncheckedIOException.class);
            server.start();
            assertThat(ask(server, "ruok")).isEqualTo("imok");
            server.stop();
            assertThat(server.getConnectString()).endsWith(":" + port);
            try (TestingServer other = new TestingServer(port)) {
                assertThat(ask(other, "ruok")).isEqualTo("imok");
            }
            server.restart();
            assertThat(ask(server, "ruok")).isEqualTo("imok");
            assertThat(server.getPort()).isEqualTo(port);
        }
    }

    @Test
    void settingsAndFilesOfZooKeeperAreRefused() throws IOException {
        Files.createDirectory(directory.resolve("version-2"));

        assertThatThrownBy(() -> new TestingServer(-1, directory.toFile())).hasMessageContaining("version-2");
        assertThatThrownBy(() -> new InstanceSpec(null, -1, -1, -1, true, -1, 100, -1))
                .hasMessageContaining("tickTime");
        assertThatThrownBy(() -> new InstanceSpec(null, -1, -1, -1, true, -1, -1, -1, Map.of("a", 1)))
                .hasMessageContaining("custom properties");
    }

    // ---- the methods of Curator's classes

    private static final Map<Class<?>, Class<?>> REPLACEMENTS = Map.of(
            org.apache.curator.test.TestingServer.class, TestingServer.class,
            org.apache.curator.test.TestingCluster.class, TestingCluster.class,
            org.apache.curator.test.TestingZooKeeperServer.class, TestingZooKeeperServer.class,
            org.apache.curator.test.InstanceSpec.class, InstanceSpec.class,
            org.apache.zookeeper.ZooKeeper.class, Object.class);

    /** They configure servers as only ZooKeeper has them, or divide a cluster for ever. */
    private static final Set<String> LEFT_OUT = Set.of(
            "InstanceSpec.InstanceSpec(File, int, int, int, boolean, int, int, int, Map, String)",
            "InstanceSpec.getCustomProperties()",
            "InstanceSpec.getElectionPort()",
            "InstanceSpec.getMaxClientCnxns()",
            "InstanceSpec.getQuorumPort()",
            "InstanceSpec.getTickTime()",
            "InstanceSpec.reset()",
            "TestingCluster.TestingCluster(Map)",
            "TestingCluster.makeSpecs(int)",
            "TestingCluster.makeSpecs(int, boolean)",
            "TestingZooKeeperServer.TestingZooKeeperServer(QuorumConfigBuilder)",
            "TestingZooKeeperServer.TestingZooKeeperServer(QuorumConfigBuilder, int)",
            "TestingZooKeeperServer.getInstanceSpecs()");

    private static Stream<Executable> publicMembers(Class<?> type) {
        return Stream.concat(Arrays.stream(type.getConstructors()), Arrays.stream(type.getDeclaredMethods()))
                .filter(member -> Modifier.isPublic(member.getModifiers()) && !member.isSynthetic());
    }

    private static String signature(Executable member) {
        String name = member.getName().substring(member.getName().lastIndexOf('.') + 1);
        return member.getDeclaringClass().getSimpleName() + "." + name
                + Arrays.stream(member.getParameterTypes())
                        .map(type -> requireNonNull(REPLACEMENTS.getOrDefault(type, type))
                                .getSimpleName())
                        .collect(Collectors.joining(", ", "(", ")"));
    }

    @Test
    void methodsOfCuratorsClassesExist() {
        Set<String> missing = new TreeSet<>();
        REPLACEMENTS.keySet().stream()
                .filter(type -> type.getName().startsWith("org.apache.curator"))
                .forEach(type ->
                        publicMembers(type).map(TestingServerTest::signature).forEach(missing::add));
        REPLACEMENTS.values().stream()
                .filter(type -> type != Object.class)
                .forEach(type ->
                        publicMembers(type).map(TestingServerTest::signature).forEach(missing::remove));
        assertThat(missing).isEqualTo(LEFT_OUT);
    }
}
