@NullMarked
package io.quorate.shard;

import org.jspecify.annotations.NullMarked;
