package io.quorate.benchmarks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The least that a log of {@link BareMessages} can do: one thread writes all waiting messages to the RAM disk, forces
 * them, and reports them.
 *
 * <p>A durable system needs such a thread, because a slow disk must not keep it from reading heartbeats.
 */
final class BareLog {

    /** The log begins again after so many bytes. */
    private static final int FILE_BYTES = 1 << 20;

    /** A member that lags writes so many messages at a time, which leaves room in its buffer. */
    private static final int MOST_MESSAGES = 1_000;

    private final BlockingQueue<List<byte[]>> waiting = new LinkedBlockingQueue<>();

    /** Creates a file and starts the thread. */
    BareLog(BareMessages.Handler onDurable) throws IOException {
        Path file = Files.createTempFile(Files.createDirectories(Processes.MEMORY), "log", "");
        Processes.inBackground(() -> {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                writeAll(channel, onDurable);
            }
        });
    }

    void append(List<byte[]> messages) {
        waiting.add(messages);
    }

    private void writeAll(FileChannel channel, BareMessages.Handler onDurable)
            throws IOException, InterruptedException {
        ByteBuffer bytes = ByteBuffer.allocateDirect(FILE_BYTES);
        for (long position = 0; ; position %= FILE_BYTES) {
            List<byte[]> batch = new ArrayList<>();
            for (List<byte[]> next = waiting.take();
                    next != null;
                    next = batch.size() < MOST_MESSAGES ? waiting.poll() : null) {
                batch.addAll(next);
            }
            batch.forEach(bytes::put);
            position += channel.write(bytes.flip(), position);
            channel.force(false);
            bytes.clear();
            onDurable.handle(batch);
        }
    }
}
