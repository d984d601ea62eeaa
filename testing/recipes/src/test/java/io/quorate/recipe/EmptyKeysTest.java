package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The removal of the keys that a recipe leaves empty. */
final class EmptyKeysTest extends ModelClients {

    private static final Key ROOT = Key.of("/things");

    @Test
    void keysAboveANameStayUntilTheirLastNameIsRemoved() {
        Quorate client = open("a");
        Session session = session(client);
        Key first = RecipeKeys.of(ROOT, "eu/west/a");
        Key second = RecipeKeys.of(ROOT, "eu/b");
        await(session.commit(Commit.builder()
                .create(first, Bytes.EMPTY)
                .create(second, Bytes.EMPTY)
                .build()));

        await(RecipeKeys.removeEmpty(session, List.of(first.child("missing"), first)));
        assertThat(children(session, ROOT.child("eu~"))).containsExactly(second);

        await(session.commit(Commit.builder().delete(second).build()));
        await(RecipeKeys.removeEmptyAbove(session, second));
        assertThat(children(session, ROOT)).isEmpty();
    }

    private List<Key> children(Session session, Key parent) {
        return await(session.list(parent, Listing.Content.KEYS, Read.LATEST)).keys();
    }
}
