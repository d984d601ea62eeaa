/**
 * Backups of a namespace, their restore, and a move between backends. Begin with {@link io.quorate.backup.Backups}.
 *
 * <p>A backup is the same file for all backends. It has the persistent entries of one revision, in the order of their
 * creation. A restore begins a new {@link io.quorate.spi.Generation}, in which tokens and ids continue above all
 * earlier ones. A move closes its source, and restores a backup of it.
 */
@Incubating
@NullMarked
package io.quorate.backup;

import io.quorate.Incubating;
import org.jspecify.annotations.NullMarked;
