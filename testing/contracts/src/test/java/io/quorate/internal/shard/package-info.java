@NullMarked
package io.quorate.internal.shard;

import org.jspecify.annotations.NullMarked;
