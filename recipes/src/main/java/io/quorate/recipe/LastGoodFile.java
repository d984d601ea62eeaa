package io.quorate.recipe;

import static io.quorate.internal.Printable.printable;

import io.quorate.ForAuthors;
import io.quorate.internal.FileAccess;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UTFDataFormatException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps the last good state of one thing, such as a configuration, in a file: the name, the backend, the state, and a
 * SHA-256 over all. Each write replaces the file by a rename, so a crash leaves the old file or the new one. Only its
 * owner can read it.
 *
 * <p>The checksum detects damage but no forgery. Therefore this class refuses a file that other users may write. Its
 * methods block on the disk, and writes must not overlap.
 */
@ForAuthors
public final class LastGoodFile {

    private static final int CHECKSUM_BYTES = 32;
    private static final long MAX_BYTES = 256L << 20;
    private static final Set<PosixFilePermission> OWNER_ONLY =
            EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private final Path path;
    private final String kind;
    private final String name;
    private final String backend;
    private boolean tidied;

    /**
     * Creates the handle of a file, without accessing it.
     *
     * @param kind the kind of thing, in a word, such as {@code configuration}
     * @param backend the backend and the namespace that the state comes from
     */
    public LastGoodFile(Path path, String kind, String name, String backend) {
        this.path = path;
        this.kind = kind;
        this.name = name;
        this.backend = printable(backend);
    }

    /**
     * Reads the state.
     *
     * @return empty if there is no file
     * @throws IOException if the file cannot be read, is incomplete or altered, belongs to another thing or backend, or
     *     other users may write it
     */
    public Optional<byte[]> read() throws IOException {
        byte[] bytes;
        try {
            refuseIfOthersMayWrite();
            if (Files.size(path) > MAX_BYTES) {
                throw refused("it is larger than " + MAX_BYTES + " bytes");
            }
            bytes = Files.readAllBytes(path);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        if (bytes.length < CHECKSUM_BYTES) {
            throw refused("it is incomplete: it has only " + bytes.length + " bytes");
        }
        byte[] body = Arrays.copyOf(bytes, bytes.length - CHECKSUM_BYTES);
        byte[] checksum = Arrays.copyOfRange(bytes, body.length, bytes.length);
        if (!MessageDigest.isEqual(checksum, checksumOf(body))) {
            throw refused("its checksum does not match: it is incomplete, or was changed");
        }
        return Optional.of(parse(body));
    }

    /**
     * Replaces the file durably. If this fails, the old file stays.
     *
     * @throws IOException if it cannot be written
     */
    public void write(byte[] state) throws IOException {
        byte[] body = format(state);
        Path directory = path.toAbsolutePath().getParent();
        if (directory == null) {
            throw new IOException(printable(path + " is a directory; name a file in it"));
        }
        deleteLeftovers(directory);
        Path temporary = Files.createTempFile(directory, path.getFileName() + ".", ".tmp", ownerOnly(directory));
        try {
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                writeFully(channel, body);
                writeFully(channel, checksumOf(body));
                channel.force(true);
            }
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(temporary);
        }
        force(directory);
    }

    /** Deletes the temporary files of earlier processes that crashed during a write. They contain secrets, too. */
    private void deleteLeftovers(Path directory) throws IOException {
        if (tidied) {
            return;
        }
        tidied = true;
        Pattern temporary = Pattern.compile(Pattern.quote(path.getFileName() + ".") + "\\d+\\.tmp");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (temporary.matcher(file.getFileName().toString()).matches()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    private String heading() {
        return "quorate last good " + kind + " 1";
    }

    private byte[] format(byte[] state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeUTF(heading());
            out.writeUTF(name);
            out.writeUTF(backend);
            out.write(state);
        }
        return bytes.toByteArray();
    }

    private byte[] parse(byte[] body) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(body));
        String whose;
        String source;
        try {
            if (!in.readUTF().equals(heading())) {
                throw otherFormat();
            }
            whose = in.readUTF();
            source = in.readUTF();
        } catch (EOFException | UTFDataFormatException e) {
            throw otherFormat();
        }
        if (!whose.equals(name)) {
            throw refused("it belongs to " + kind + " '" + whose + "'");
        }
        if (!source.equals(backend)) {
            throw refused("it comes from " + source + ", but this client uses " + backend);
        }
        return in.readAllBytes();
    }

    /** Returns the failure to report if the state itself cannot be read. */
    public IOException otherFormat() {
        return refused("it has another format, perhaps that of a newer version of Quorate");
    }

    private void refuseIfOthersMayWrite() throws IOException {
        if (FileAccess.othersMayWrite(path)) {
            throw refused("other users may write it (" + FileAccess.mode(path) + ")");
        }
    }

    private IOException refused(String why) {
        return new IOException(printable("the last good " + kind + " in " + path + " was refused: " + why
                + ". Delete the file; the watcher writes it again when it has read the backend"));
    }

    private static FileAttribute<?>[] ownerOnly(Path directory) {
        return isPosix(directory)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(OWNER_ONLY)}
                : new FileAttribute<?>[0];
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private static void writeFully(FileChannel channel, byte[] bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        while (buffer.hasRemaining()) {
            channel.write(buffer);
        }
    }

    /** Makes the rename durable, on systems that can open directories. */
    private static void force(Path directory) {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (IOException e) {
            // On other systems a power cut may bring back the old file.
        }
    }

    private static byte[] checksumOf(byte[] body) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(body);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
