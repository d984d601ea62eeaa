/** Backups of a namespace, their restore, and moves between backends. */
module io.quorate.backup {
    requires transitive io.quorate.recipes;
    requires static transitive org.jspecify;

    exports io.quorate.backup;
}
