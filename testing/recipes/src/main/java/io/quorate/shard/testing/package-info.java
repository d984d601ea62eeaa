/** The contract of shards, for tests of every backend. */
@NullMarked
package io.quorate.shard.testing;

import org.jspecify.annotations.NullMarked;
