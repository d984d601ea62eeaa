/**
 * The reads and writes of a session, each as one object that lives until its result is known.
 *
 * <p>A {@code CommitOperation} or {@code EnqueueOperation} is a {@code SlottedWrite}, which takes effect once however
 * often it is sent. It collects its transaction in a {@code CommitPlan}. {@code GetOperation}, {@code ListOperation}
 * and {@code SnapshotOperation} extend {@code ReadOperation}. The other classes serve backups and the command line.
 */
@NullMarked
package io.quorate.remote.internal.operation;

import org.jspecify.annotations.NullMarked;
