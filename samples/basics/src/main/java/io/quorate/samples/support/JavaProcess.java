package io.quorate.samples.support;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Another JVM with the Java and the class path of this one. */
public final class JavaProcess {

    private static final long END_LIMIT_SECONDS = 60;

    private JavaProcess() {}

    /** Returns what starts a JVM with these arguments: options, a class with a main method, and what that takes. */
    public static ProcessBuilder builder(List<String> arguments) throws IOException {
        String java = ProcessHandle.current()
                .info()
                .command()
                .orElseThrow(() -> new IOException("the system does not tell which java runs this program"));
        List<String> command = new ArrayList<>(List.of(java, "-cp", classPath()));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    /** Ends the input of a process, waits until it has ended by itself, and kills it if it does not. */
    public static void end(Process process, String name) throws IOException {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(END_LIMIT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(name + " did not end with its input, and was killed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            kill(process);
        }
    }

    /**
     * Kills a process as {@code kill -9} does. Its last lines can still be read, which {@link Process#destroyForcibly}
     * would prevent.
     */
    public static void kill(Process process) {
        process.toHandle().destroyForcibly();
    }

    private static String classPath() throws IOException {
        // Maven's exec:java loads a program with a class loader of its own; the JVM's class path is that of Maven then.
        if (!(JavaProcess.class.getClassLoader() instanceof URLClassLoader loader)) {
            return ManagementFactory.getRuntimeMXBean().getClassPath();
        }
        List<String> entries = new ArrayList<>();
        for (URL url : loader.getURLs()) {
            try {
                entries.add(Path.of(url.toURI()).toString());
            } catch (URISyntaxException e) {
                throw new IOException("the class path has an entry that is no file: " + url, e);
            }
        }
        return String.join(File.pathSeparator, entries);
    }
}
