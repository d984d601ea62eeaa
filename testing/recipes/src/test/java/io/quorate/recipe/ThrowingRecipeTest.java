package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A user's recipe has bugs, and the base must not hide them. */
final class ThrowingRecipeTest extends RecipeContract {

    private static final Key ROOT = Key.of("/things");

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(3));
    }

    @Test
    void recipeWhoseStartThrowsIsDegraded() {
        IllegalStateException bug = new IllegalStateException("a bug");
        Recipe recipe = new Recipe(open("a"), "thing", "x") {
            @Override
            protected void onStart() {
                throw bug;
            }

            @Override
            protected CompletableFuture<?> onClose() {
                return CompletableFuture.completedFuture(null);
            }
        };

        recipe.begin();

        assertThat(recipe.state()).isEqualTo(RecipeState.DEGRADED);
        assertThat(recipe.lastFailure()).contains(bug);
    }

    @Test
    void watcherReadsAgainAfterItsProjectionThrew() {
        Quorate client = open("a");
        AtomicBoolean throwsNext = new AtomicBoolean();
        Projection<SortedMap<Key, Entry>> entries = Projection.entries();
        Watcher<SortedMap<Key, Entry>> watcher =
                CachingWatcher.start(client, "things", "all", ROOT, new Projection<>() {
                    @Override
                    public SortedMap<Key, Entry> empty() {
                        return entries.empty();
                    }

                    @Override
                    public SortedMap<Key, Entry> apply(WatchBatch batch) {
                        if (throwsNext.getAndSet(false)) {
                            throw new IllegalStateException("a bug");
                        }
                        return entries.apply(batch);
                    }
                });
        eventually(watcher::isConnected, "the first state has arrived");

        throwsNext.set(true);
        await(client.commitAsync(Commit.builder().create(ROOT, Bytes.EMPTY).build()));

        assertThat(watcher.isConnected()).isFalse();
        eventually(() -> watcher.current().containsKey(ROOT), "the lost change arrives");
    }

    @Test
    void closedWatcherDropsAQueuedChange() {
        Watcher<SortedMap<Key, Entry>> watcher = open("a").watch(ROOT);
        eventually(watcher::isConnected, "the first state has arrived");
        List<Object> changes = new ArrayList<>();

        watcher.onChange(changes::add);
        watcher.close();
        await(open("b").getAsync(ROOT));

        assertThat(changes).isEmpty();
    }
}
