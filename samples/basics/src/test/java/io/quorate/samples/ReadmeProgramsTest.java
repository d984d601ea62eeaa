package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Gate;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies the program of the README into an empty directory, compiles it, and runs it on two backends. */
@Gate
final class ReadmeProgramsTest {

    @Test
    void copiedProgramRuns(@TempDir Path directory) throws Exception {
        String name = "FourRecipes";
        String output = String.join(
                " ",
                "Ships order 42 under token \\d+",
                "Only the leader sends reports",
                "Calls the bank, unless it keeps failing",
                "Pool\\[size=8] Pool\\[size=16] .*size: the value is not an int.*");
        compile(Files.writeString(directory.resolve(name + ".java"), program(name)));

        URL[] classes = {directory.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader());
                TestingServer server = new TestingServer()) {
            Method main = loader.loadClass(name).getMethod("main", String[].class);
            String zooKeeper = "zookeeper://" + server.getConnectString() + "/shop?connectionTimeout=60s";

            assertThat(run(main)).matches(output);
            assertThat(run(main, zooKeeper)).matches(output);
        }
    }

    private static String program(String name) {
        return Page.read(Page.ROOT.resolve("README.md")).blocks("java").stream()
                .filter(block -> block.contains("public class " + name + " "))
                .findAny()
                .orElseThrow();
    }

    private static void compile(Path source) {
        String classPath = System.getProperty("java.class.path");
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertThat(javac.run(System.out, System.err, "-proc:none", "-cp", classPath, source.toString()))
                .isZero();
    }

    private static String run(Method main, String... args) throws Exception {
        return String.join(" ", Output.of(() -> main.invoke(null, (Object) args)));
    }
}
