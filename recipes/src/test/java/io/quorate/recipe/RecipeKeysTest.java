package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.spi.TicketName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The keys of names: none lies at, above or below that of another name. */
final class RecipeKeysTest {

    private static final Key LOCKS = Key.of("/locks");

    private static final String TICKET = new TicketName("x", "0".repeat(32), 0).toString();

    @Test
    void plainNameIsReadableInItsKey() {
        assertThat(RecipeKeys.of(LOCKS, "orders")).isEqualTo(Key.of("/locks/orders"));
        assertThat(RecipeKeys.of(LOCKS, "/orders")).isEqualTo(Key.of("/locks/orders"));
        assertThat(RecipeKeys.of(LOCKS, "orders/42")).isEqualTo(Key.of("/locks/orders~/42"));
    }

    @Test
    void keyOfAnotherProgramHasNoName() {
        for (String foreign : List.of("a~b", "a~1", "~1", "a~", "a/b", TICKET)) {
            assertThat(RecipeKeys.nameOf(LOCKS, LOCKS.resolve(foreign)))
                    .as(foreign)
                    .isEmpty();
        }
    }

    @Test
    void keysOfDifferentNamesAreNeverRelated() {
        List<String> parts = List.of("a", "b", "~", "~0", "~1", "0", "1", "~revocation", TICKET, "/", "/", "/");
        Random random = new Random(17);
        Set<String> names = new LinkedHashSet<>();
        while (names.size() < 600) {
            StringBuilder name = new StringBuilder("a");
            for (int i = random.nextInt(6); i > 0; i--) {
                name.append(parts.get(random.nextInt(parts.size())));
            }
            if (!name.toString().contains("//") && !name.toString().endsWith("/")) {
                names.add(name.toString());
            }
        }
        for (String one : names) {
            Key key = RecipeKeys.of(LOCKS, one);
            assertThat(key.segments()).as(one).noneMatch(TicketName::isReserved);
            assertThat(RecipeKeys.nameOf(LOCKS, key)).contains(one);
            assertThat(RecipeKeys.isAboveNames(key)).as(one).isFalse();
            for (String other : names) {
                assertThat(one.equals(other) || !key.startsWith(RecipeKeys.of(LOCKS, other)))
                        .as("%s and %s", one, other)
                        .isTrue();
            }
        }
    }

    /** Two releases must agree on the key of a lock. */
    @Test
    void escapedNamesKeepTheirStoredForm() {
        assertThat(EscapedNames.segmentOf("ä//~")).isEqualTo("ä%002f%002f%007e~2");
        assertThat(EscapedNames.segmentOf("x".repeat(300)))
                .isEqualTo("x".repeat(32)
                        + "...%002f%002fb5a5fde6802135f5b3b8621f51154c8acfe89ddbdc3b9cf5160d627e7cf4f885~2");
        assertThat(TicketName.isReserved(EscapedNames.segmentOf(TICKET))).isFalse();
    }
}
