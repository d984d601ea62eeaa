/** Backups of a namespace, their restore, and moves between backends. */
module io.quorate.backup {
    requires transitive io.quorate.recipes;
    // A backup keeps the order of tasks, so it reads their stored format.
    requires io.quorate.recipes.incubating;
    requires static transitive org.jspecify;

    exports io.quorate.backup;

    provides io.quorate.spi.BackupProvider with
            io.quorate.backup.internal.ScheduledBackupProvider;
}
