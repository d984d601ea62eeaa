package io.quorate.samples.quorum;

import io.quorate.samples.support.JavaProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/** The process of one {@link Instance}. Its lines arrive in a queue that all processes share. */
final class InstanceProcess implements AutoCloseable {

    /** A line that a process printed, or the end of its output. */
    record Line(InstanceProcess from, String text, boolean isLast) {}

    /** The last line of a process that has ended in good order. */
    static final String ENDED_WELL = "has ended with exit status 0";

    private final String name;
    private final Process process;

    private InstanceProcess(String name, Process process) {
        this.name = name;
        this.process = process;
    }

    /** Starts an {@link Instance} with its name and its further arguments. */
    static InstanceProcess start(String name, List<String> arguments, BlockingQueue<Line> lines) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                // A short program starts sooner with the simple compiler.
                "-XX:TieredStopAtLevel=1",
                // Warnings about the killed process would interrupt the story.
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                Instance.class.getName(),
                name));
        command.addAll(arguments);
        Process process = JavaProcess.builder(command).redirectErrorStream(true).start();
        InstanceProcess instance = new InstanceProcess(name, process);
        Thread reader = new Thread(() -> instance.readInto(lines), name);
        reader.setDaemon(true);
        reader.start();
        return instance;
    }

    String name() {
        return name;
    }

    void send(String command) throws IOException {
        process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    /** Kills it as {@code kill -9} does, so that it releases nothing. */
    void kill() {
        JavaProcess.kill(process);
    }

    /** Ends its input, with which it ends by itself. */
    void endInput() throws IOException {
        process.getOutputStream().close();
    }

    /** Waits until it has ended, and kills it if it does not. */
    @Override
    public void close() throws IOException {
        JavaProcess.end(process, name());
    }

    private void readInto(BlockingQueue<Line> lines) {
        String last = "has ended";
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (@Nullable String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(new Line(this, line, false));
            }
            last = "has ended with exit status " + process.waitFor();
        } catch (IOException e) {
            last = "has unreadable output: " + e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        lines.add(new Line(this, last, true));
    }
}
