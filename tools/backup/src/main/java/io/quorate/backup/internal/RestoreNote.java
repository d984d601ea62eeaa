package io.quorate.backup.internal;

import io.quorate.backup.DamagedBackupException;
import io.quorate.backup.TransferRefusedException;
import io.quorate.spi.Generation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The note beside backup files about the last restore of one of them.
 *
 * <p>Fencing tokens come from revisions, and must not repeat after a restore. A restore therefore continues above
 * {@linkplain Generation#revisionAt a revision derived from the clock}, which rises faster than any backend commits.
 * But revisions may leap without commits, for example at a change of leader, and overtake the clock. The note records
 * how far those of the last restored namespace may have come, so that the next restore continues above them.
 *
 * <p>Tokens never fall again, so a false note does lasting harm. A restore accepts only a note that its own user
 * controls.
 */
final class RestoreNote {

    static final String NAME = ".quorate-restored";

    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,16}) ([0-9]{1,15})\n");
    private static final int MAX_BYTES = 64;

    /** The revision that the last restored namespace had reached at some time. */
    private record Last(long revision, Instant time) {}

    private final Path file;
    private final Optional<Last> last;

    private RestoreNote(Path file, Optional<Last> last) {
        this.file = file;
        this.last = last;
    }

    /**
     * Reads the note in the directory of a backup, if there is one.
     *
     * @throws TransferRefusedException if another user may have written it
     */
    static RestoreNote readBeside(Path backup) throws IOException {
        Path file = PrivateFiles.directoryOf(backup).resolve(NAME);
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return new RestoreNote(file, Optional.empty());
        }
        Optional<String> distrust = PrivateFiles.reasonToDistrust(file);
        if (distrust.isPresent()) {
            throw new TransferRefusedException(file + " " + distrust.get() + ", and would raise all tokens for good;"
                    + " if it is from an earlier restore, make it a private file of this user, or else delete it");
        }
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            Matcher parts = FORMAT.matcher(new String(in.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII));
            if (!parts.matches()) {
                throw new DamagedBackupException(file + " is damaged; delete it, and run this again", null);
            }
            Instant time = Instant.ofEpochMilli(Long.parseLong(parts.group(2)));
            return new RestoreNote(file, Optional.of(new Last(Long.parseLong(parts.group(1)), time)));
        }
    }

    /** Returns a revision above all that the last restored namespace has handed out by now; 0 without a note. */
    long floorAt(Instant now) {
        if (last.isEmpty()) {
            return 0;
        }
        Instant written = last.get().time();
        if (now.isBefore(written)) {
            throw new TransferRefusedException("the clock of this machine shows " + now + ", but " + file
                    + " records a restore at " + written + "; correct the clock, or wait until then");
        }
        return last.get().revision() + Generation.revisionsBetween(written, now);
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
