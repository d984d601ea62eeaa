/**
 * Encodes requests, transactions and results for the log and for the network.
 *
 * <p>Each value has exactly one form. All codecs write to a
 * {@link io.quorate.embedded.internal.tree.codec.BinaryOutput} and read from a
 * {@link io.quorate.embedded.internal.tree.codec.BinaryInput}, which trusts no input.
 */
@NullMarked
package io.quorate.embedded.internal.tree.codec;

import org.jspecify.annotations.NullMarked;
