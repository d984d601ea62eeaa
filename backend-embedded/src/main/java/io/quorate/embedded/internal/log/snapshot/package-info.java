/**
 * The files of snapshots. Their content is opaque here, and their layout is described in
 * {@link io.quorate.embedded.internal.log}.
 *
 * <p>A {@link io.quorate.embedded.internal.log.snapshot.SnapshotFileWriter} writes one under a temporary name. The
 * {@link io.quorate.embedded.internal.log.snapshot.SnapshotStore} gives it its final name, and deletes old ones. A
 * {@link io.quorate.embedded.internal.log.snapshot.SnapshotFileReader} verifies the content while it reads.
 */
@NullMarked
package io.quorate.embedded.internal.log.snapshot;

import org.jspecify.annotations.NullMarked;
