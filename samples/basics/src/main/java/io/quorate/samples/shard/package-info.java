/** A store of shopping carts, whose processes divide its shards among them. */
@NullMarked
package io.quorate.samples.shard;

import org.jspecify.annotations.NullMarked;
