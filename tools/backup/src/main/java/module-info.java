/** Backups of a namespace, their restore, and moves between backends. */
module io.quorate.backup {
    requires transitive io.quorate.recipes;
    requires static transitive org.jspecify;

    exports io.quorate.backup;

    provides io.quorate.spi.BackupProvider with
            io.quorate.backup.internal.ScheduledBackupProvider;
}
