package io.quorate.backup.internal;

import io.quorate.backup.DamagedBackupException;
import io.quorate.backup.TransferRefusedException;
import io.quorate.spi.Generation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The note beside backup files about the last restore of one of them.
 *
 * <p>A restored namespace stays below {@link Generation#revisionAt the clock} unless its backend's revisions leap. The
 * note tells the next restore how far they may have come in that case.
 */
final class RestoreNote {

    static final String NAME = ".quorate-restored";

    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,16}) ([0-9]{1,15})\n");
    private static final int MAX_BYTES = 64;

    private final Path file;

    RestoreNote(Path backup) {
        this.file = PrivateFiles.directoryOf(backup).resolve(NAME);
    }

    /** Returns a revision above all that the last restored namespace has handed out by now; 0 without a note. */
    long floorAt(Instant now) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            Matcher parts = FORMAT.matcher(new String(in.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII));
            if (!parts.matches()) {
                throw new DamagedBackupException(file + " is damaged; delete it, and run this again", null);
            }
            Instant written = Instant.ofEpochMilli(Long.parseLong(parts.group(2)));
            if (now.isBefore(written)) {
                throw new TransferRefusedException("the clock of this machine shows " + now + ", but " + file
                        + " records a restore at " + written + "; correct the clock, or wait until then");
            }
            return Long.parseLong(parts.group(1)) + Generation.revisionsBetween(written, now);
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    /** Records a revision that the restored namespace exceeds only by commits. Returns a remark if that fails. */
    Optional<String> write(long revision, Instant time) throws InterruptedException {
        ByteBuffer text = StandardCharsets.US_ASCII.encode(revision + " " + time.toEpochMilli() + "\n");
        try {
            PrivateFiles.replace(file, channel -> {
                while (text.hasRemaining()) {
                    channel.write(text);
                }
                return true;
            });
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("the note " + file + " could not be written (" + e
                    + "), so a later restore from this directory relies on the clock alone");
        }
    }
}
