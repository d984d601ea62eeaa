package io.quorate.samples.support;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * A temporary directory with the properties of each member of a new cluster, and the key by which they know each other.
 *
 * @param directory where all of it is, the members' data as well
 * @param reservations keep the members' ports from other samples that run at the same time
 */
public record MemberFiles(Path directory, List<ServerSocket> reservations) implements AutoCloseable {

    private static final int KEY_BYTES = 32;
    private static final int FIRST_PORT = 10_000;
    /** A port belongs to the process that listens on the one this much higher. */
    private static final int TWIN = 11_384;

    /** Writes the files of as many members, on free ports of the loopback. */
    public static MemberFiles write(int members) throws IOException {
        MemberFiles files = new MemberFiles(Files.createTempDirectory("quorate-sample"), new ArrayList<>());
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        Path keyFile = files.directory.resolve("cluster.key");
        Files.writeString(keyFile, HexFormat.of().formatHex(key));
        if (Files.getFileStore(keyFile).supportsFileAttributeView(PosixFileAttributeView.class)) {
            // A key that others can read is refused.
            Files.setPosixFilePermissions(keyFile, PosixFilePermissions.fromString("rw-------"));
        }
        List<Integer> ports = files.freePorts(members);
        for (int id = 1; id <= members; id++) {
            Files.write(files.properties(id), lines(id, ports));
        }
        return files;
    }

    /** Returns the file from which a member takes its configuration. */
    public Path properties(int id) {
        return directory.resolve("member-" + id + ".properties");
    }

    private static List<String> lines(int id, List<Integer> ports) {
        List<String> lines = new ArrayList<>();
        lines.add("cluster=count");
        lines.add("member=" + id);
        for (int other = 1; other <= ports.size(); other++) {
            lines.add("member." + other + "=127.0.0.1:" + ports.get(other - 1));
        }
        lines.add("directory=data-" + id);
        lines.add("key.file=cluster.key");
        lines.add("bootstrap=true");
        return lines;
    }

    /** Ports below those that outgoing connections get: none of these must take one before its member does. */
    private List<Integer> freePorts(int count) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        List<Integer> free = new ArrayList<>();
        while (free.size() < count) {
            int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, FIRST_PORT + TWIN);
            try {
                reservations.add(new ServerSocket(port + TWIN, 1, loopback));
                new ServerSocket(port, 1, loopback).close();
                free.add(port);
            } catch (BindException e) {
                // Another process has the port.
            }
        }
        return free;
    }

    /** Deletes the directory and gives up the ports; no member may run any more. */
    @Override
    public void close() throws IOException {
        for (ServerSocket reservation : reservations) {
            reservation.close();
        }
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    @Override
    public String toString() {
        return "the files of the members";
    }
}
