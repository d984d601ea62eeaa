package io.quorate.embedded.internal.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Paths;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The index finds the same nodes as a map, whatever hashes their paths have. */
class NodeIndexTest {

    private final Znode root = new Znode(null, "", NodeKind.PERSISTENT);
    private final NodeIndex index = new NodeIndex();

    /** Returns one of many paths with the same hash, because "Aa" and "BB" have the same one. */
    private static String colliding(int number) {
        return "/" + Integer.toBinaryString(number | 1 << 18).replace("0", "Aa").replace("1", "BB");
    }

    private Znode add(Znode parent, String name) {
        Znode node = new Znode(parent, name, NodeKind.PERSISTENT);
        index.add(node.path(), node);
        return node;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20, 300})
    void agreesWithAMapWhileItGrowsAndShrinks(int collisions) {
        List<String> paths = IntStream.range(0, 1_500)
                .mapToObj(i -> i < collisions ? colliding(i) : "/n" + i)
                .toList();
        Map<String, Znode> twin = new HashMap<>();
        Random random = new Random(collisions);
        for (int percent : new int[] {95, 50, 1, 70, 0}) {
            for (int step = 0; step < 10_000; step++) {
                String path = paths.get(random.nextInt(paths.size()));
                assertThat(index.find(path)).isSameAs(twin.get(path));
                if (random.nextInt(100) < percent) {
                    twin.computeIfAbsent(path, absent -> add(root, Paths.name(absent)));
                } else if (twin.containsKey(path)) {
                    index.remove(path, twin.remove(path));
                }
            }
            assertThat(index.size()).isEqualTo(twin.size());
        }
    }

    @Test
    void equalHashesAndNamesDoNotConfuseParents() {
        Znode first = add(add(root, "Aa"), "child");
        Znode other = add(root, "BB");
        assertThat(index.find("/BB/child")).isNull();

        Znode second = add(other, "child");
        assertThat(index.find("/Aa/child")).isSameAs(first);
        assertThat(index.find("/BB/child")).isSameAs(second);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "/b", "a/b", "/a", "/ab", "/a.b", "/a//b", "/x/a/b", "/a/b/"})
    void nodeIsAtNoOtherPathThanItsOwn(String other) {
        Znode node = add(add(root, "a"), "b");

        assertThat(node.isAt("/a/b")).isTrue();
        assertThat(node.isAt(other)).isFalse();
    }

    /** Colliding nodes fill adjacent slots, so a search takes one step for each of them that is in the table. */
    @Test
    void floodOfCollidingPathsCostsAtMost64StepsEach() {
        List<Znode> nodes = IntStream.range(0, 2_000)
                .mapToObj(i -> add(root, Paths.name(colliding(i))))
                .toList();

        assertThat(index.tableSize()).isEqualTo(64);
        for (Znode node : nodes) {
            assertThat(index.find(node.path())).isSameAs(node);
            index.remove(node.path(), node);
        }
        assertThat(index.size()).isZero();
    }
}
