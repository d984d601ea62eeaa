package io.quorate.embedded.process;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A started {@link MemberProcess} as seen by the harness: one incarnation of a member. Safe for use by multiple
 * threads.
 */
final class RunningMember {

    /** From this heap on, a member runs with the JVM's defaults, as in production. Smaller ones start faster. */
    private static final int LARGE_MEGABYTES = 1_024;

    /** The answer to an operation if the process died first. */
    static final String DIED = "unknown 0 the process has died";

    private final int id;
    private final String name;
    private final Process process;
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final Writer input;
    private final ReentrantLock writing = new ReentrantLock();
    private final AtomicLong lastNumber = new AtomicLong();
    private final Map<Long, CompletableFuture<String>> pending = new ConcurrentHashMap<>();
    private final CompletableFuture<String> started = new CompletableFuture<>();
    private final Thread reader;
    private volatile boolean over;

    private RunningMember(int id, String name, Process process) {
        this.id = id;
        this.name = name;
        this.process = process;
        this.input = new BufferedWriter(new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8));
        this.pending.put(0L, started);
        this.reader = new Thread(this::readAll, "answers of member " + id);
        reader.setDaemon(true);
    }

    /** Starts a member with the classes of a class path. */
    static RunningMember start(int id, String name, int heapMegabytes, String classPath, Path config, Path log)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.add("-Xmx" + heapMegabytes + "m");
        if (heapMegabytes < LARGE_MEGABYTES) {
            command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        }
        command.addAll(List.of(
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
                "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-cp",
                classPath,
                MemberProcess.class.getName(),
                config.toString(),
                name));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        RunningMember member = new RunningMember(id, name, process);
        member.reader.start();
        return member;
    }

    int id() {
        return id;
    }

    /** Returns the name prefix of its sessions. */
    String name() {
        return name;
    }

    /** Returns all lines of its output so far. */
    List<String> lines() {
        return List.copyOf(lines);
    }

    /** Completes when the member has joined or died. */
    CompletableFuture<String> started() {
        return started;
    }

    /** Sends an operation. Completes with the answer, on the thread that reads the answers. */
    CompletableFuture<String> ask(String operation) {
        long number = lastNumber.incrementAndGet();
        CompletableFuture<String> answer = new CompletableFuture<>();
        pending.put(number, answer);
        writing.lock();
        try {
            input.write(number + " " + operation + "\n");
            input.flush();
        } catch (IOException e) {
            answer.complete(DIED);
        } finally {
            writing.unlock();
        }
        if (over) {
            answer.complete(DIED);
        }
        return answer;
    }

    private void readAll() {
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                hear(line);
            }
        } catch (IOException e) {
            // The process was killed while it wrote a line.
        } finally {
            over = true;
            pending.values().forEach(answer -> answer.complete(DIED));
        }
    }

    private void hear(String line) {
        int space = line.indexOf(' ');
        if (space < 0 || !line.endsWith(MemberProcess.END)) {
            // The process was killed while it wrote this line, so the line is unusable.
            return;
        }
        String rest = line.substring(space + 1, line.length() - MemberProcess.END.length());
        if (!rest.startsWith("status ")) {
            lines.add(line.substring(0, space + 1) + rest);
        }
        if (line.charAt(0) != '!') {
            CompletableFuture<String> answer = pending.remove(Long.valueOf(line.substring(0, space)));
            if (answer != null) {
                answer.complete(rest);
            }
        }
    }

    /** Kills the process with SIGKILL, like a power failure. */
    void kill() throws InterruptedException {
        process.destroyForcibly();
        process.waitFor();
        reader.join(TimeUnit.SECONDS.toMillis(30));
    }

    /** Kills the process without waiting for its end. */
    void abandon() {
        process.destroyForcibly();
    }

    /** Pauses the process with SIGSTOP. */
    void pause() throws IOException, InterruptedException {
        signal("-STOP");
    }

    /** Resumes the process with SIGCONT. */
    void resume() throws IOException, InterruptedException {
        signal("-CONT");
    }

    private void signal(String signal) throws IOException, InterruptedException {
        int exit = new ProcessBuilder("kill", signal, Long.toString(process.pid()))
                .start()
                .waitFor();
        if (exit != 0) {
            throw new IOException("kill " + signal + " of member " + id + " ended with " + exit);
        }
    }

    /**
     * Closes the input, which shuts the process down, and kills the process if that takes too long. Returns the exit
     * code.
     */
    int stop() throws InterruptedException {
        writing.lock();
        try {
            input.close();
        } catch (IOException e) {
            // The process is already dead.
        } finally {
            writing.unlock();
        }
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            kill();
        }
        return process.exitValue();
    }
}
