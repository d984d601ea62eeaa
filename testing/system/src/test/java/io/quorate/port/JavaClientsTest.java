package io.quorate.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ZooKeeper's own client works on the port in all versions that are in use. Most other tests use 3.9. */
final class JavaClientsTest {

    private static final Path JARS = Path.of("target", "zookeeper-clients");

    /** Loads one version of the client, and the scenario with it. Everything else is that of the tests. */
    private static final class OneVersion extends URLClassLoader {

        OneVersion(String version) throws Exception {
            super(new URL[] {jar("zookeeper", version), jar("zookeeper-jute", version), tests()}, parent());
        }

        private static ClassLoader parent() {
            return JavaClientsTest.class.getClassLoader();
        }

        private static URL jar(String name, String version) throws Exception {
            Path jar = JARS.resolve(name + "-" + version + ".jar");
            assertThat(Files.exists(jar)).as("%s, which the build copies", jar).isTrue();
            return jar.toUri().toURL();
        }

        private static URL tests() {
            return JavaClientsTest.class.getProtectionDomain().getCodeSource().getLocation();
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            boolean own = name.startsWith("org.apache.zookeeper.")
                    || name.startsWith("org.apache.jute.")
                    || name.startsWith(ClientScenario.class.getName());
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : own ? findClass(name) : super.loadClass(name, resolve);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.5.10", "3.6.4", "3.7.2", "3.8.4", "3.10.0"})
    void clientOfEachVersionWorks(String version) throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                ZooKeeperPort port = ensemble.openZooKeeperPort();
                OneVersion loader = new OneVersion(version)) {
            @SuppressWarnings("unchecked")
            Function<String, List<String>> scenario =
                    (Function<String, List<String>>) loader.loadClass(ClientScenario.class.getName())
                            .getConstructor()
                            .newInstance();
            assertThat(scenario.apply(port.connectString()))
                    .containsExactly(
                            "/a",
                            "/a/n-0000000000",
                            "children [n-0000000000]",
                            "NodeChildrenChanged of /a",
                            "version 1",
                            "3",
                            "/own",
                            "3 results",
                            "exists false");
        }
    }
}
