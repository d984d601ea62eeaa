package io.quorate.benchmarks;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Measures the parts that each commit needs. */
final class Machine {

    private Machine() {}

    /** Appends a record to a file and forces it to the disk. */
    static Figure force(double seconds) throws Exception {
        Files.createDirectories(Processes.DISK);
        try (FileChannel file = FileChannel.open(
                Processes.DISK.resolve("log"),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            ByteBuffer entry = ByteBuffer.allocate(Client.VALUE_SIZE);
            return Load.onThreads(1, seconds, i -> () -> {
                file.write(entry.rewind());
                file.force(false);
                return true;
            });
        }
    }

    /** Sends a message over loopback to a thread that sends it back. */
    static Figure roundTrip(double seconds) throws Exception {
        try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket near = new Socket(listening.getInetAddress(), listening.getLocalPort());
                Socket far = listening.accept()) {
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            Processes.inBackground(() -> echo(far));
            byte[] message = new byte[Client.VALUE_SIZE];
            return Load.onThreads(1, seconds, i -> () -> {
                near.getOutputStream().write(message);
                if (near.getInputStream().readNBytes(message, 0, message.length) < message.length) {
                    throw new EOFException("the echo has ended");
                }
                return true;
            });
        }
    }

    /** Replaces random values in three hash tables, as three members do with each write. */
    static Figure replace(int entries, double seconds) throws Exception {
        String[] keys = IntStream.range(0, entries).mapToObj(i -> "entry-" + i).toArray(String[]::new);
        List<Map<String, byte[]>> members = List.of(new HashMap<>(), new HashMap<>(), new HashMap<>());
        for (String key : keys) {
            members.forEach(member -> member.put(key, new byte[Client.VALUE_SIZE]));
        }
        SplittableRandom random = new SplittableRandom(entries);
        return Load.onThreads(1, seconds, i -> () -> {
            String key = keys[random.nextInt(entries)];
            byte[] value = new byte[Client.VALUE_SIZE];
            members.forEach(member -> member.put(key, value));
            return true;
        });
    }

    private static void echo(Socket socket) throws IOException {
        byte[] message = new byte[Client.VALUE_SIZE];
        while (socket.getInputStream().readNBytes(message, 0, message.length) == message.length) {
            socket.getOutputStream().write(message);
        }
    }
}
