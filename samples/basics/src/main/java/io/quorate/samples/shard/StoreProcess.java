package io.quorate.samples.shard;

import io.quorate.samples.support.JavaProcess;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;

/** An instance of the store in a JVM of its own. */
final class StoreProcess implements AutoCloseable {

    private final String name;
    private final Process process;

    private StoreProcess(String name, Process process) {
        this.name = name;
        this.process = process;
    }

    /** Starts an instance and does not wait until it serves. */
    static StoreProcess start(String name, String uri, Path directory) throws IOException {
        Process process = JavaProcess.builder(List.of(StoreInstance.class.getName(), name, uri, directory.toString()))
                .redirectOutput(Redirect.INHERIT)
                .redirectError(Redirect.INHERIT)
                .start();
        return new StoreProcess(name, process);
    }

    String name() {
        return name;
    }

    long pid() {
        return process.pid();
    }

    /** Kills it as {@code kill -9} does. */
    void kill() {
        JavaProcess.kill(process);
    }

    /** Ends its input, and waits until it has handed over its shards and ended by itself. */
    void shutDown() throws IOException {
        JavaProcess.end(process, name);
    }

    @Override
    public void close() throws IOException {
        shutDown();
    }
}
