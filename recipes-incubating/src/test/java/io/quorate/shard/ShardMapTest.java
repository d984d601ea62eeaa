package io.quorate.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Keys stay in their shards for ever, and fill them evenly. */
class ShardMapTest {

    /** The check value of CRC-32 is CBF43926 for these digits. */
    @Test
    void shardIsTheChecksumOfTheKey() {
        assertThat(ShardMap.shardOf("123456789", 4096)).isEqualTo(0x926);
        assertThat(ShardMap.shardOf("123456789", 1000)).isEqualTo(262);
        assertThat(ShardMap.shardOf("", 7)).isZero();
        ShardMap map = new ShardMap(1, Collections.nCopies(1000, Optional.empty()));
        assertThat(map.shardOf("123456789")).isEqualTo(262);
    }

    @Test
    void similarKeysFillAllShardsEvenly() {
        for (int shards : new int[] {16, 100, 256}) {
            for (String prefix : List.of("customer-", "", "/orders/2026/")) {
                int[] sizes = new int[shards];
                for (int i = 0; i < 1_000 * shards; i++) {
                    sizes[ShardMap.shardOf(prefix + i, shards)]++;
                }
                assertThat(Arrays.stream(sizes))
                        .as("%s in %d", prefix, shards)
                        .allMatch(size -> size > 800 && size < 1_200);
            }
        }
    }
}
