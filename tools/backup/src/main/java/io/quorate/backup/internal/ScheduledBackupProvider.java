package io.quorate.backup.internal;

import io.quorate.Quorate;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.BackupSummary;
import io.quorate.backup.Backups;
import io.quorate.backup.DamagedBackupException;
import io.quorate.backup.Doubt;
import io.quorate.backup.TransferRefusedException;
import io.quorate.spi.Backend;
import io.quorate.spi.BackupProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/** Takes the scheduled backups of a member, as any client could. Thread-safe. */
public final class ScheduledBackupProvider implements BackupProvider {

    @Override
    public Content write(
            Backend backend, String ownerName, Path file, InstantSource clock, Consumer<String> outdatedParts)
            throws IOException, InterruptedException {
        BackupOptions options = BackupOptions.builder()
                .clock(clock)
                .allow(Doubt.EMPTY_SOURCE)
                .onDoubt((doubt, finding) -> {
                    if (doubt != Doubt.CLOSED_PART) {
                        // Outdated data must not look fresh.
                        throw new TransferRefusedException(
                                finding + ". If this cluster is no longer used, remove backup.directory");
                    }
                    outdatedParts.accept(finding);
                    return true;
                })
                .build();
        try (Quorate client = Quorate.builder().ownerName(ownerName).openLazily(backend)) {
            return contentOf(Backups.of(client.admin()).backup(file, options));
        }
    }

    @Override
    public Optional<Content> read(Path file) throws IOException, InterruptedException {
        try {
            return Optional.of(contentOf(Backups.check(file)));
        } catch (DamagedBackupException e) {
            return Optional.empty();
        }
    }

    private static Content contentOf(BackupSummary summary) {
        return new Content(summary.revision(), summary.entries(), summary.values() > 0);
    }
}
