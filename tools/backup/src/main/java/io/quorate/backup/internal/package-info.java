/**
 * Implements {@link io.quorate.backup.Backups}. Not exported. All code runs on the caller's thread.
 *
 * <p>{@code Transfers} begins each operation, and opens a session of its own ({@code OpenNamespace}). {@code Backup}
 * writes a {@code BackupFile}. {@code Restore} checks that file, {@code TargetCheck} checks the target, and a
 * {@code Claim} closes the target while a {@code CommitChain} replaces its entries. The {@code Marker} records each
 * step in the target, so that a second call or {@code Rollback} knows how far the first one came. {@code Move} closes
 * its source, and then does both.
 */
@NullMarked
package io.quorate.backup.internal;

import org.jspecify.annotations.NullMarked;
