package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.internal.client.TestContext;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** A feed on an executor that runs nothing until the test says so, as if the user's code were slow. */
final class PersistentWatchTest implements PersistentWatch.Listener {

    private static final Key KEY = Key.of("/a");

    private final ModelFixture model = new ModelFixture(1, Duration.ZERO);
    private final Queue<Runnable> busy = new ArrayDeque<>();
    private final List<WatchBatch> batches = new ArrayList<>();

    @Test
    void batchesForASlowListenerBecomeOne() {
        RecipeContext context = TestContext.on(model.backend(), model.options("a"));
        PersistentWatch feed = new PersistentWatch(context, busy::add, KEY, Watch.Scope.ENTRY, this);
        feed.connect();
        model.eventually(
                () -> {
                    drain();
                    return batches.size() == 1;
                },
                "the first batch has arrived");

        Session session = model.await(context.session());
        model.await(session.commit(Commit.builder().create(KEY, Bytes.EMPTY).build()));
        long last = 0;
        for (int i = 0; i < 50; i++) {
            last = model.await(session.commit(
                            Commit.builder().update(KEY, Bytes.utf8("" + i)).build()))
                    .revision();
        }

        assertThat(busy).hasSize(1);
        drain();
        assertThat(batches).hasSize(2);
        assertThat(batches.get(1).revision()).isEqualTo(last);
        feed.close();
        model.await(TestContext.close(context));
        model.close();
    }

    private void drain() {
        for (Runnable task = busy.poll(); task != null; task = busy.poll()) {
            task.run();
        }
    }

    @Override
    public void onBatch(WatchBatch batch) {
        batches.add(batch);
    }

    @Override
    public void onUnavailable(QuorateException cause) {
        throw cause;
    }

    @Override
    public void onClosed(QuorateException cause) {
        throw cause;
    }
}
