/**
 * Live configuration: typed and validated snapshots that survive an outage of the backend.
 *
 * <p>A {@link io.quorate.config.ConfigWatcher} holds the newest valid configuration. A
 * {@link io.quorate.config.ConfigPublisher} changes many keys at once, and keeps a history.
 *
 * <p>The internal packages {@code watching} and {@code publishing} implement them, and communicate only through the
 * entries that {@code storage} defines. {@code binding} turns keys into records.
 */
@NullMarked
package io.quorate.config;

import org.jspecify.annotations.NullMarked;
