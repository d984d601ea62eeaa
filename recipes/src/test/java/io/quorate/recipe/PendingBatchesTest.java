package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.spi.WatchBatch;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The batches for a busy listener are merged rarely, and stay bounded. */
final class PendingBatchesTest {

    private final PendingBatches pending = new PendingBatches();

    @Test
    void changesOfManyKeysAreNotMergedEachTime() {
        List<WatchBatch> all =
                IntStream.range(0, 1000).mapToObj(i -> batch(i, i)).toList();

        assertThat(all.stream().filter(pending::add)).containsExactly(all.get(0));

        List<WatchBatch> taken = pending.take();
        assertThat(taken).hasSizeGreaterThan(100);
        assertThat(WatchBatch.merge(taken)).isEqualTo(WatchBatch.merge(all));
        assertThat(pending.add(all.get(0))).isTrue();
    }

    @Test
    void changesOfOneKeyDoNotPileUp() {
        for (int i = 0; i < 1000; i++) {
            pending.add(batch(i, 0));
        }

        assertThat(pending.take())
                .singleElement()
                .extracting(WatchBatch::revision)
                .isEqualTo(1000L);
    }

    private static WatchBatch batch(int index, int key) {
        return new WatchBatch(index + 1L, false, false, List.of(new WatchBatch.Change.Removed(Key.of("/k" + key))));
    }
}
