/**
 * The backend for Apache ZooKeeper, through Curator Framework. Use {@link io.quorate.remote.ZooKeeperBackend} with
 * {@link io.quorate.remote.ZooKeeperOptions}, or a {@code zookeeper://} URI. The packages below this one are internal.
 */
@NullMarked
package io.quorate.remote;

import org.jspecify.annotations.NullMarked;
