package io.quorate.recipes.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.testing.RecipeContract;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The behaviour of {@link Quorate#children} that every backend must have. */
public abstract class ChildrenContract extends RecipeContract {

    private static final Key SHOP = Key.of("/shop");

    private void create(Quorate client, Key key) {
        await(client.commitAsync(Commit.builder().create(key, Bytes.EMPTY).build()));
    }

    @Test
    void directChildrenAreSortedByName() throws InterruptedException {
        Quorate writer = open("writer");
        Quorate reader = open("reader");
        for (String name : List.of("b", "a-2", "10", "Z", "9", "a")) {
            create(writer, SHOP.child(name));
        }
        create(writer, SHOP.child("a").child("below"));
        create(writer, Key.of("/shopping"));

        List<Key> children = reader.children(SHOP);

        assertThat(children).extracting(Key::name).containsExactly("10", "9", "Z", "a", "a-2", "b");
        assertThat(children).allMatch(child -> child.isChildOf(SHOP));
        assertThat(await(reader.childrenAsync(SHOP))).isEqualTo(children);
    }

    @Test
    void leafAndMissingKeyHaveNoChildren() throws InterruptedException {
        Quorate client = open("a");
        assertThat(client.children(SHOP)).isEmpty();

        create(client, SHOP);

        assertThat(client.children(SHOP)).isEmpty();
        assertThat(client.children(Key.ROOT)).contains(SHOP);
    }
}
