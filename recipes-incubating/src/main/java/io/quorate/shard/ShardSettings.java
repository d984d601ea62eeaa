package io.quorate.shard;

import java.time.Duration;
import java.util.Optional;

/** The values of a {@link ShardOwner.Builder} when it built an owner. */
record ShardSettings(
        int shards,
        ShardTask task,
        Optional<String> address,
        int weight,
        Duration returnGrace,
        Duration closeTimeout,
        Duration failurePause) {}
