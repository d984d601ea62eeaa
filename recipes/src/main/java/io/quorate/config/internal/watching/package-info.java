/**
 * Keeps the configuration of one watcher up to date. Internal.
 *
 * <p>{@code LiveConfig} watches the head. The {@code RevisionLoader} reads the revisions that it names, and the
 * {@code ConfigSelector} decides which one becomes current. The {@code StatusReporter} writes the result for
 * publishers, together with the findings of the {@code HealthProbe} and the {@code RequestHistory}.
 */
@NullMarked
package io.quorate.config.internal.watching;

import org.jspecify.annotations.NullMarked;
