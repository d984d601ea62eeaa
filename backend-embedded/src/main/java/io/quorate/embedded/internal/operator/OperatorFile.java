package io.quorate.embedded.internal.operator;

import static io.quorate.internal.Printable.printable;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.Bytes;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.DiskFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file through which an operator finds a running member. It has the permissions of the member's data, and is valid
 * for one run of the member. Its single line has a version, the port, both secrets in hexadecimal, the origin, and the
 * cluster.
 *
 * @param secret proves to the member that a client has read the file
 * @param proof proves to a client that the member answers, and not another process that has taken the port since
 * @param origin identifies the directory for which the member wrote the file, because a copy of it has the file too
 * @param cluster names the cluster and its members
 */
public record OperatorFile(int port, Bytes secret, Bytes proof, UUID origin, String cluster) {

    public static final String NAME = "operator-port";

    /** The length of both secrets, which is that of a password in ZooKeeper's protocol. */
    static final int SECRET_BYTES = 16;

    private static final int MAX_BYTES = 1 << 16;

    /** Reports a file that would lead to the member of another directory. */
    public static final class CopiedException extends IOException {

        private static final long serialVersionUID = 1L;

        CopiedException(Path file) {
            super(printable(file + " was copied from another directory"));
        }
    }

    static OperatorFile create(int port, Path directory, String cluster, RandomGenerator random) throws IOException {
        return new OperatorFile(port, newSecret(random), newSecret(random), identityOf(directory), cluster);
    }

    /** Prefers the file key to the path, which differs between two containers that mount the same volume. */
    private static UUID identityOf(Path directory) throws IOException {
        Object key = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
        return UUID.nameUUIDFromBytes(
                (key == null ? directory.toRealPath() : key).toString().getBytes(UTF_8));
    }

    private static Bytes newSecret(RandomGenerator random) {
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        return Bytes.of(secret);
    }

    /**
     * Reads the file in a member's directory.
     *
     * @throws CopiedException if it was written for another directory
     * @throws IOException if it is missing, may not be read, or has another format
     */
    public static OperatorFile read(Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        try (InputStream input = Files.newInputStream(file)) {
            Matcher line = Pattern.compile("1 ([0-9]{1,5}) ([0-9a-f]{32}) ([0-9a-f]{32}) (\\S+) (.*)\n")
                    .matcher(new String(input.readNBytes(MAX_BYTES), UTF_8));
            if (!line.matches()) {
                throw new IOException(file + " is damaged, or of a newer release; use the command of that release");
            }
            UUID origin = identityOf(directory);
            if (!origin.toString().equals(line.group(4))) {
                throw new CopiedException(file);
            }
            return new OperatorFile(
                    Integer.parseInt(line.group(1)),
                    Bytes.of(HexFormat.of().parseHex(line.group(2))),
                    Bytes.of(HexFormat.of().parseHex(line.group(3))),
                    origin,
                    line.group(5));
        }
    }

    /** Replaces the file at once. It need not survive a crash, so this does not wait for the disk. */
    void write(Disk disk) throws IOException {
        String unfinished = NAME + ".tmp";
        String line = String.join(
                " ",
                "1",
                Integer.toString(port),
                HexFormat.of().formatHex(secret.toByteArray()),
                HexFormat.of().formatHex(proof.toByteArray()),
                origin.toString(),
                cluster);
        disk.delete(unfinished);
        try (DiskFile file = disk.create(unfinished)) {
            file.write(UTF_8.encode(line + "\n"), 0);
        }
        disk.rename(unfinished, NAME);
    }

    public InetSocketAddress address() {
        return loopback(port);
    }

    /** The member and the command must agree on the address, whichever protocol their JVMs prefer. */
    @SuppressWarnings("AddressSelection")
    static InetSocketAddress loopback(int port) {
        return new InetSocketAddress("127.0.0.1", port);
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "OperatorFile[port=" + port + ", cluster=" + cluster + "]";
    }
}
