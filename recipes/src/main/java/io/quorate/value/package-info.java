/**
 * Values, counters and ids that all clients of a backend share.
 *
 * <p>A {@link io.quorate.value.DistributedAtomicLong} is a counter. An {@link io.quorate.value.AtomicValue} holds any
 * value that a {@link io.quorate.value.ValueCodec} can encode. An {@link io.quorate.value.IdGenerator} returns numbers
 * that never repeat.
 */
@NullMarked
package io.quorate.value;

import org.jspecify.annotations.NullMarked;
