package io.quorate.embedded.directories;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Backups;
import io.quorate.backup.Doubt;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Remembers what a cluster has acknowledged, and checks that no write vanishes and that no fencing token falls. */
final class Ledger {

    static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path directory;
    private long value;
    private long token;
    private int backups;
    private long backedUpValue;

    Ledger(Path directory) {
        this.directory = directory;
    }

    /** Checks the last write and the next token through a backend, writes again, and closes the backend. */
    void use(Backend backend) throws InterruptedException {
        try (backend;
                Quorate client = open(backend)) {
            assertThat(client.atomicLong("value").get()).as("the last write").isEqualTo(value);
            try (LockLease lease = client.lock("lock").acquire(LIMIT)) {
                assertThat(lease.token()).as("the next token").isGreaterThan(token);
                token = lease.token();
            }
            long next = value + 1;
            value = client.atomicLong("value").updateAndGet(any -> next);
        }
    }

    long value() {
        return value;
    }

    /** Notes that the operator returns to the data of another cluster. */
    void expect(long lastWrite) {
        value = lastWrite;
    }

    void backUp(Backend backend) throws IOException, InterruptedException {
        try (backend;
                Quorate client = open(backend)) {
            backups++;
            Backups.of(client.admin()).backup(lastBackup(), options());
            backedUpValue = value;
        }
    }

    /** Restores the last backup. The guide announces that this loses all later writes, but tokens must still rise. */
    void restore(Backend backend) throws IOException, InterruptedException {
        try (backend;
                Quorate client = open(backend)) {
            Backups.of(client.admin()).restore(lastBackup(), options());
            value = backedUpValue;
        }
    }

    private Path lastBackup() {
        return directory.resolve(backups + ".backup");
    }

    private static BackupOptions options() {
        return BackupOptions.builder()
                .confirmation(question -> true)
                .clientsStopped(true)
                .replace(true)
                .allow(Doubt.LIVE_TARGET, Doubt.OTHER_DATA)
                .build();
    }

    private static Quorate open(Backend backend) throws InterruptedException {
        return Quorate.builder().operationTimeout(LIMIT).open(backend);
    }
}
