package io.quorate.samples.quorum;

import io.quorate.samples.quorum.InstanceProcess.Line;
import io.quorate.samples.support.Timeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The running processes of {@link ThreeProcesses}. Sends them commands, and prints and keeps their lines. */
final class Instances implements AutoCloseable {

    private static final int SILENCE_LIMIT_SECONDS = 120;

    private final Timeline timeline;
    private final BlockingQueue<Line> unread = new LinkedBlockingQueue<>();
    private final List<Line> read = new ArrayList<>();
    private final List<InstanceProcess> running = new ArrayList<>();

    Instances(Timeline timeline) {
        this.timeline = timeline;
    }

    void start(String name, List<String> arguments) throws IOException {
        running.add(InstanceProcess.start(name, arguments, unread));
    }

    List<InstanceProcess> running() {
        return List.copyOf(running);
    }

    /** Runs a command on some processes at the same time, and waits until all have finished it. */
    void run(List<InstanceProcess> processes, String command) throws IOException, InterruptedException {
        int done = lines(Instance.DONE).size();
        for (InstanceProcess process : processes) {
            process.send(command);
        }
        await(done + processes.size(), Instance.DONE);
    }

    /** Returns the lines so far that begin with a prefix. */
    List<Line> lines(String prefix) {
        return read.stream().filter(line -> line.text().startsWith(prefix)).toList();
    }

    /** Waits until this many lines begin with a prefix. Fails if a process ends by itself. */
    void await(int count, String prefix) throws InterruptedException {
        while (lines(prefix).size() < count) {
            Line line = next(prefix);
            read.add(line);
            if (line.isLast() && running.contains(line.from())) {
                throw new IllegalStateException(line.from().name() + " " + line.text() + ", but was not killed");
            }
            if (!line.isLast() && !line.text().equals(Instance.DONE)) {
                timeline.tell(line.from().name(), line.text());
            }
        }
    }

    private Line next(String expected) throws InterruptedException {
        Line line = unread.poll(SILENCE_LIMIT_SECONDS, TimeUnit.SECONDS);
        if (line == null) {
            throw new IllegalStateException("timed out waiting for the line '" + expected + "'");
        }
        return line;
    }

    void kill(InstanceProcess process) {
        running.remove(process);
        process.kill();
    }

    /** Stops the processes, and fails unless each exits normally. */
    void stop() throws IOException, InterruptedException {
        // The clients close first, while the members of a quorum still have their majority.
        run(running(), "stop");
        close();
        while (!running.isEmpty()) {
            Line line = next(InstanceProcess.ENDED_WELL);
            if (line.isLast() && running.remove(line.from()) && !line.text().equals(InstanceProcess.ENDED_WELL)) {
                throw new IllegalStateException(line.from().name() + " " + line.text());
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            for (InstanceProcess process : running) {
                process.endInput();
            }
            for (InstanceProcess process : running) {
                process.close();
            }
        } finally {
            running.forEach(InstanceProcess::kill);
        }
    }
}
