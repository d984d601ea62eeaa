/**
 * Connects to ZooKeeper, and keeps one session with it. Curator owns the connection, and all requests use its raw
 * handle. The state of a session is confined to its event loop.
 *
 * <p>{@code SessionConnector} opens a {@code Connection} with the {@code CuratorSettings}, runs the
 * {@code Preparation}, and creates the {@code ZooKeeperSession}, which turns each call into an operation or a watch.
 * {@code StallCheck} leaves a silent server, and {@code LostSessionCheck} ends a session that no server accepts any
 * more. {@code Servers} asks the servers for their status, and {@code StartDiagnosis} uses that to explain a failed
 * start.
 */
@NullMarked
package io.quorate.remote.internal.session;

import org.jspecify.annotations.NullMarked;
