/**
 * A member's data directory, and the ways in which it can fail.
 *
 * <p>The storage reaches files only through a {@link io.quorate.embedded.internal.log.disk.Disk}: a
 * {@link io.quorate.embedded.internal.log.disk.FileChannelDisk} in production, and a simulated one in tests.
 * {@link io.quorate.embedded.internal.log.disk.Names} has the names of the files, and
 * {@link io.quorate.embedded.internal.log.disk.Sectors} the header with which each begins. Each subclass of
 * {@link io.quorate.embedded.internal.log.disk.StorageException} says what its failure means for the caller.
 */
@NullMarked
package io.quorate.embedded.internal.log.disk;

import org.jspecify.annotations.NullMarked;
