/**
 * Live configuration: settings that you change in all instances of your application without a restart.
 *
 * <p>A {@link io.quorate.config.ConfigWatcher} holds the newest valid configuration, even while the backend is
 * unreachable. A {@link io.quorate.config.ConfigPublisher} changes many keys atomically, and keeps a history.
 *
 * <p>The internal packages {@code watching} and {@code publishing} implement the watcher and the publisher. The two
 * communicate only through the backend entries that {@code storage} defines. {@code binding} turns keys into records.
 */
@NullMarked
package io.quorate.config;

import org.jspecify.annotations.NullMarked;
