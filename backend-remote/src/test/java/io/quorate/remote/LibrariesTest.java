package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.support.Gate;
import java.io.File;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The backend links with the oldest libraries that it supports, and refuses older ones. The build copies the jars. */
final class LibrariesTest {

    private static final Pattern OF_LIBRARY = Pattern.compile("(org/apache|com/google)/.*");

    private static final Pattern CURRENT_JAR = Pattern.compile("(zookeeper|curator|guava)-.*\\.jar");

    @Test
    @Gate
    void backendUsesNothingThatTheOldestLibrariesLack() throws Exception {
        try (URLClassLoader oldest = oldestWith()) {
            List<String> missing = new ArrayList<>();
            ConstantPools.symbols()
                    .forEach((file, symbols) -> symbols.stream()
                            .filter(OF_LIBRARY.asMatchPredicate())
                            .filter(symbol -> !exists(symbol, oldest))
                            .forEach(symbol -> missing.add(file.replaceFirst(".*\\.", "") + " " + symbol)));
            assertThat(missing)
                    .as("use an older API, or let the class Libraries check that the newer one exists")
                    .containsExactlyInAnyOrder(
                            "Libraries org/apache/zookeeper/WatchedEvent.getZxid:()J",
                            // These two catch the NoSuchMethodError.
                            "PinnedHandle org/apache/zookeeper/Testable.closeSocket:()V",
                            "CuratorSettings org/apache/curator/framework/CuratorFrameworkFactory$Builder"
                                    + ".compressionEnabled:()Z");
        }
    }

    @Test
    void oldestLibrariesAreAccepted() throws Exception {
        try (URLClassLoader oldest = oldestWith()) {
            createBackend(oldest).close();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "zookeeper, 3.7.0, 3.6.4",
        "curator-framework, 5.2.0, 5.1.0",
        "curator-client, 5.2.0, 5.1.0",
        "guava, 20.0, 19.0"
    })
    void olderLibraryIsRefusedWithBothVersions(String artifact, String needed, String found) throws Exception {
        try (URLClassLoader older = oldestWith(Path.of("target", "refused-libraries", artifact + ".jar"))) {
            assertThatThrownBy(() -> createBackend(older))
                    .cause()
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining(":%s %s or newer, but found %s;", artifact, needed, found);
        }
    }

    private static AutoCloseable createBackend(ClassLoader loader) throws ReflectiveOperationException {
        Class<?> provider = loader.loadClass(ZooKeeperBackendProvider.class.getName());
        return (AutoCloseable) provider.getMethod("create", URI.class)
                .invoke(provider.getConstructor().newInstance(), URI.create("zookeeper://127.0.0.1:2181"));
    }

    /** Returns the class path of the tests with the oldest libraries, and some jars in front of them. */
    private static URLClassLoader oldestWith(Path... first) throws IOException {
        List<Path> entries = new ArrayList<>(List.of(first));
        try (Stream<Path> jars = Files.list(Path.of("target", "oldest-libraries"))) {
            jars.forEach(entries::add);
        }
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(entry ->
                        !CURRENT_JAR.matcher(entry.getFileName().toString()).matches())
                .forEach(entries::add);
        List<URL> urls = new ArrayList<>();
        for (Path entry : entries) {
            urls.add(entry.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private static boolean exists(String symbol, ClassLoader loader) {
        String[] parts = symbol.split("[.:]", -1);
        try {
            Class<?> owner = loader.loadClass(parts[0].replace('/', '.'));
            if (parts.length == 1) {
                return true;
            }
            if (!parts[2].startsWith("(")) {
                return owner.getField(parts[1]).getType().descriptorString().equals(parts[2]);
            }
            MethodType type = MethodType.fromMethodDescriptorString(parts[2], loader);
            if (parts[1].equals("<init>")) {
                return Stream.of(owner.getDeclaredConstructors())
                        .anyMatch(made -> type.parameterList().equals(List.of(made.getParameterTypes())));
            }
            // An interface has the methods of Object too, but does not list them.
            return Stream.concat(Stream.of(owner.getMethods()), Stream.of(Object.class.getMethods()))
                    .anyMatch(method -> method.getName().equals(parts[1])
                            && type.equals(MethodType.methodType(method.getReturnType(), method.getParameterTypes())));
        } catch (ReflectiveOperationException | TypeNotPresentException e) {
            return false;
        }
    }
}
