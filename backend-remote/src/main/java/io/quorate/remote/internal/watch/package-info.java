/**
 * Turns ZooKeeper's events into the batches of a user's watch. {@code ServedWatch} is the base of the three kinds.
 * {@code SubtreeReader} reads until the nodes form one consistent state, for a watch or a snapshot.
 */
@NullMarked
package io.quorate.remote.internal.watch;

import org.jspecify.annotations.NullMarked;
