/**
 * Connects members in different processes, and finds the cluster.
 *
 * <p>{@link io.quorate.embedded.internal.transport.tcp.TcpNetwork} owns a member's port, and {@code Dialer} calls the
 * ports of the others. Each authenticated connection becomes a {@code TcpLink} of the {@code TcpTransport}, which the
 * member polls.
 *
 * <p>The same ports answer probes. With these, {@code ClusterStart} decides whether a new cluster may begin,
 * {@code GenerationProbes} looks for a recovered cluster, and {@code AddressProbes} finds out who answers at an
 * address.
 */
@NullMarked
package io.quorate.embedded.internal.transport.tcp;

import org.jspecify.annotations.NullMarked;
