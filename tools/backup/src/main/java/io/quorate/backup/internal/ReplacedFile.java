package io.quorate.backup.internal;

import io.quorate.backup.BackupOptions;
import io.quorate.backup.BackupSummary;
import io.quorate.backup.DamagedBackupException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;

/** Checks the file that a new backup replaces, and keeps its content. */
final class ReplacedFile {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private ReplacedFile() {}

    /** Returns a name for replaced data that no file in a directory has, and that no other session chooses. */
    static Path newName(Path directory, OpenNamespace namespace, BackupOptions options) {
        String stem = "replaced-" + TIME.format(namespace.now(options)) + "-" + namespace.session.id();
        Path file = directory.resolve(stem + ".backup");
        for (int number = 2; Files.exists(file); number++) {
            file = directory.resolve(stem + "-" + number + ".backup");
        }
        return file.toAbsolutePath();
    }

    /** Returns why a file seems to be no earlier backup of the same data. */
    static Optional<String> mismatch(Path file, Backup.Taken next) throws IOException, InterruptedException {
        Inventory data = new Inventory();
        BackupSummary old;
        try (FileChannel channel = FileChannel.open(file)) {
            old = new BackupFile(channel, file.toString())
                    .read((item, isPortable) -> data.add(item.entry()))
                    .summary();
        } catch (DamagedBackupException e) {
            return Optional.of("is not a backup that this release can read");
        }
        if (!old.namespace().equals(next.content().summary().namespace())) {
            return Optional.of("is a backup of the namespace " + old.namespace());
        }
        if (old.revision() > next.content().summary().revision()) {
            return Optional.of("has a later revision than the source, which is another one or has lost data");
        }
        return data.complete()
                .foreignTo(next.data())
                .map(example -> "has data of which the source has nothing, such as " + example);
    }

    /** Gives the content of a file a second name, and replaces an earlier file of that name. */
    static void keep(Path file, Path kept) throws IOException, InterruptedException {
        Files.deleteIfExists(kept);
        try {
            Files.createLink(kept, file);
        } catch (IOException | UnsupportedOperationException e) {
            // Some file systems have no links.
            PrivateFiles.replace(kept, channel -> Files.copy(file, Channels.newOutputStream(channel)));
        }
    }
}
