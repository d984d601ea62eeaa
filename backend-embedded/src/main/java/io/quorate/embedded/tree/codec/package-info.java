/**
 * Encodes requests, transactions and results for the log and for the network.
 *
 * <p>Each value has exactly one form. All codecs write to a {@link io.quorate.embedded.tree.codec.BinaryOutput} and
 * read from a {@link io.quorate.embedded.tree.codec.BinaryInput}, which trusts no input.
 */
@NullMarked
package io.quorate.embedded.tree.codec;

import org.jspecify.annotations.NullMarked;
