package io.quorate.recipes.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.RecipeContract;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The contract of {@link Quorate#watch}. A backend's test module extends this class and supplies a fixture. */
public abstract class EntryWatcherContract extends RecipeContract {

    private static final Key SHOP = Key.of("/shop");
    private static final Key PRICE = Key.of("/shop/price");
    private static final Key OTHER = Key.of("/shopping");

    private static List<String> read(SortedMap<Key, Entry> state) {
        return state.values().stream()
                .map(entry -> entry.key().name()
                        + entry.optionalValue().map(value -> "=" + value.utf8()).orElse(""))
                .toList();
    }

    private void commit(Quorate client, Commit.Builder commit) {
        await(client.commitAsync(commit.build()));
    }

    @Test
    void watcherSeesTheEntryAndEverythingBelowIt() {
        Quorate writer = open("writer");
        Watcher<SortedMap<Key, Entry>> watcher = open("watcher").watch(SHOP);
        assertThat(await(watcher.awaitAsync(state -> true))).isEmpty();
        List<List<String>> seen = new CopyOnWriteArrayList<>();
        watcher.onChange(change -> seen.add(read(change.after())));
        eventually(() -> seen.size() == 1, "the callback knows that there is no entry");

        commit(writer, Commit.builder().create(PRICE, Bytes.utf8("1")).create(OTHER, Bytes.utf8("x")));
        eventually(() -> seen.size() == 2, "the watcher sees the first price");
        commit(writer, Commit.builder().update(PRICE, Bytes.utf8("2")));
        eventually(() -> seen.size() == 3, "the watcher sees the second price");
        commit(writer, Commit.builder().delete(PRICE));
        eventually(() -> seen.size() == 4, "the watcher sees that there is no price");

        assertThat(seen)
                .containsExactly(List.of(), List.of("shop", "price=1"), List.of("shop", "price=2"), List.of("shop"));
    }

    @Test
    void watcherSurvivesItsSession() {
        fixture().require(FaultKind.EXPIRE);
        Quorate writer = open("writer");
        commit(writer, Commit.builder().create(PRICE, Bytes.utf8("1")));
        Quorate client = open("watcher");
        Watcher<SortedMap<Key, Entry>> watcher = client.watch(PRICE);
        SortedMap<Key, Entry> before = await(watcher.awaitAsync(state -> !state.isEmpty()));

        fixture().expire(session(client));
        eventually(watcher::isConnected, "the watcher reads on the next session");
        assertThat(watcher.current()).isEqualTo(before);
        commit(writer, Commit.builder().update(PRICE, Bytes.utf8("2")));

        eventually(() -> read(watcher.current()).equals(List.of("price=2")), "the watcher sees the next price");
    }
}
