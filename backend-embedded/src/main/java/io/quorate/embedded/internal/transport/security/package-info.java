/**
 * Proves that the other end of a connection is a member.
 *
 * <p>{@link io.quorate.embedded.internal.transport.security.PeerSecurity} is what a port uses. Members either share a
 * {@link io.quorate.embedded.internal.transport.security.ClusterKey}, or show certificates:
 * {@link io.quorate.embedded.internal.transport.security.TlsSecurity} reads them from
 * {@link io.quorate.embedded.internal.transport.security.TlsFiles}, and warns before they expire.
 */
@NullMarked
package io.quorate.embedded.internal.transport.security;

import org.jspecify.annotations.NullMarked;
