/**
 * The stored form of a configuration, which publishers and watchers share. Internal.
 *
 * <p>Each publish stores a {@code StoredRevision}, and replaces the {@code Head}, which names the revisions in use. The
 * head lies in the {@code ConfigTree} that watchers follow. Each watcher reports its status in an
 * {@code InstanceEntry}. {@code ConfigKeys} has the keys of these entries, and {@code ConfigStore} reads and changes
 * them.
 */
@NullMarked
package io.quorate.config.internal.storage;

import org.jspecify.annotations.NullMarked;
