package io.quorate.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Starts a {@link Worker}, and asks it for one figure at a time. */
final class WorkerProcess implements AutoCloseable {

    private static final int WAIT_LIMIT_SECONDS = 150;

    final Subject subject;
    final List<Row> rows;
    private final Consumer<String> onFailure;
    private final Process process;

    /** The members of the worker. If it dies, they are no longer its children. */
    private final Set<ProcessHandle> members = ConcurrentHashMap.newKeySet();

    private boolean failed;

    /** Starts the process. {@code onFailure} gets the reason if it ends too early. */
    WorkerProcess(Subject subject, List<Row> rows, Consumer<String> onFailure) throws IOException {
        this.subject = subject;
        this.rows = rows;
        this.onFailure = onFailure;
        List<String> options = List.of("-D" + Processes.DIRECTORY + "=" + subject.id(), "-Xmx3g");
        this.process = Processes.java(options, Worker.class, List.of(subject)).start();
    }

    /** Measures a row. Returns nothing after a failure, now or earlier. */
    Optional<Figure> measure(Row row, double seconds) {
        if (failed) {
            return Optional.empty();
        }
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        answered.orTimeout((long) seconds + WAIT_LIMIT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(overdue -> {
                    close();
                    return false;
                });
        try {
            Figure figure = ask(row, seconds);
            process.children().forEach(members::add);
            return Optional.of(figure);
        } catch (IOException e) {
            failed = true;
            onFailure.accept(row.id() + ": " + (answered.isDone() ? "no answer in time" : e.getMessage()));
            close();
            return Optional.empty();
        } finally {
            answered.complete(true);
        }
    }

    private Figure ask(Row row, double seconds) throws IOException {
        Writer commands = process.outputWriter();
        commands.write(row + " " + seconds + "\n");
        commands.flush();
        BufferedReader answers = process.inputReader();
        for (String line = answers.readLine(); line != null; line = answers.readLine()) {
            if (line.startsWith(Worker.FIGURE)) {
                return Figure.parse(line.substring(Worker.FIGURE.length()));
            } else if (line.startsWith(Worker.FAILED)) {
                throw new IOException(line.substring(Worker.FAILED.length()));
            }
        }
        throw new IOException("the process has ended");
    }

    /** Lets the worker end by itself, so that it deletes its temporary files. */
    void finish() throws IOException, InterruptedException {
        process.outputWriter().close();
        process.waitFor(WAIT_LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    /** Kills the worker and its members, and waits for their end. */
    @Override
    public void close() {
        process.children().forEach(members::add);
        members.forEach(Processes::kill);
        Processes.kill(process.toHandle());
    }
}
