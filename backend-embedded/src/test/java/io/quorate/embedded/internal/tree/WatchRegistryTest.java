package io.quorate.embedded.internal.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.spi.Watch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each watch receives its changes once and completely, and no others. {@link RandomHistory} has the naive twin. */
class WatchRegistryTest {

    private final WatchRegistry registry = new WatchRegistry();
    private final List<String> reported = new ArrayList<>();

    @Test
    void removedWatchesAreNotNotified() {
        RegisteredWatch first = watch(1, "/a/b/c", Watch.Scope.ENTRY);
        watch(2, "/a/b", Watch.Scope.SUBTREE);
        registry.remove(first);
        registry.remove(first);
        assertThat(registry.size()).isEqualTo(1);
        registry.removeSession(1);
        registry.removeSession(1);
        assertThat(registry.size()).isZero();
        registry.dispatch(1, deletions("/a/b/c"));
        assertThat(reported).isEmpty();
    }

    /** The test counts the notified watches instead of measuring time. */
    @Test
    void changeOnlyReachesWatchesOfItsPath() {
        WatchRegistry many = new WatchRegistry();
        long[] deliveries = new long[1];
        Set<List<NodeChange>> lists = new HashSet<>();
        for (int i = 0; i < 100_000; i++) {
            many.add(new RegisteredWatch(1, Key.of("/prefix"), Watch.Scope.SUBTREE, (changes, index) -> {
                deliveries[0]++;
                lists.add(changes);
            }));
        }
        many.add(new RegisteredWatch(2, Key.of("/other"), Watch.Scope.SUBTREE, (changes, index) -> deliveries[0]++));
        many.dispatch(1, deletions("/other/x"));
        assertThat(deliveries[0]).isEqualTo(1);
        many.dispatch(2, deletions("/prefix/x", "/prefix/y"));
        assertThat(deliveries[0]).isEqualTo(100_001);
        assertThat(lists).hasSize(1);
    }

    @Test
    void watchesCanBeRemovedInAnyOrder() {
        Random random = new Random(5);
        WatchRegistry many = new WatchRegistry();
        List<RegisteredWatch> present = new ArrayList<>();
        List<Key> asked = new ArrayList<>();
        RandomRequests keys = new RandomRequests(random);
        for (int i = 0; i < 5_000; i++) {
            if (present.isEmpty() || (random.nextInt(5) < 3 && present.size() < 300)) {
                Key watched = keys.key();
                RegisteredWatch watcher = new RegisteredWatch(
                        random.nextInt(4), watched, Watch.Scope.ENTRY, (changes, index) -> asked.add(watched));
                many.add(watcher);
                present.add(watcher);
            } else {
                RegisteredWatch watcher = present.remove(random.nextInt(present.size()));
                many.remove(watcher);
                assertThat(many.size()).isEqualTo(present.size());
            }
            Key key = keys.key();
            asked.clear();
            many.dispatch(i, deletions(key.toString()));
            assertThat(asked)
                    .containsExactlyElementsOf(present.stream()
                            .map(RegisteredWatch::key)
                            .filter(key::equals)
                            .toList());
        }
    }

    private RegisteredWatch watch(int number, String path, Watch.Scope scope) {
        RegisteredWatch watcher = new RegisteredWatch(
                1,
                Key.of(path),
                scope,
                (changes, index) -> reported.add(number + "@" + index
                        + changes.stream().map(NodeChange::path).toList()));
        registry.add(watcher);
        return watcher;
    }

    private static List<NodeChange> deletions(String... paths) {
        return Stream.of(paths).<NodeChange>map(NodeChange.Deleted::new).toList();
    }
}
