/**
 * Turns the entries of a configuration into a record, and validates it. Internal, and independent of the backend.
 *
 * <p>{@code Shapes} derives a {@code Shape} from the record's type once. For each configuration, {@code RecordCodec}
 * sorts the values into a {@code KeyTree}, from which the shape reads them. {@code CheckedCodec} wraps any codec with
 * the user's validators, and {@code Redaction} removes values from their messages.
 */
@NullMarked
package io.quorate.config.internal.binding;

import org.jspecify.annotations.NullMarked;
