package io.quorate.value;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import java.util.function.Function;

/**
 * Converts the value of an {@link AtomicValue} to bytes and back. Use {@link #text()} for strings and
 * {@code JacksonCodec} for JSON, or create a codec from two functions:
 *
 * <pre>{@code
 * ValueCodec<URI> codec = ValueCodec.of(uri -> Bytes.utf8(uri.toString()), bytes -> URI.create(bytes.utf8()));
 * }</pre>
 *
 * <p>A codec must be thread-safe, and must not block.
 *
 * @param <T> an immutable type
 */
public interface ValueCodec<T> {

    /** Encodes a value. */
    Bytes encode(T value);

    /** Decodes a value. An implementation may throw any exception to report that the bytes are invalid. */
    T decode(Bytes bytes);

    /** Returns a codec that encodes and decodes with the given functions. */
    static <T> ValueCodec<T> of(Function<? super T, Bytes> encoder, Function<? super Bytes, ? extends T> decoder) {
        requireNonNull(encoder, "encoder");
        requireNonNull(decoder, "decoder");
        return new ValueCodec<>() {
            @Override
            public Bytes encode(T value) {
                return encoder.apply(value);
            }

            @Override
            public T decode(Bytes bytes) {
                return decoder.apply(bytes);
            }
        };
    }

    /** Returns a codec that stores strings as UTF-8. */
    static ValueCodec<String> text() {
        return of(Bytes::utf8, Bytes::utf8);
    }
}
