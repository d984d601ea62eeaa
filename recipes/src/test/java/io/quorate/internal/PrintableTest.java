package io.quorate.internal;

import static io.quorate.internal.Printable.printable;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PrintableTest {

    @Test
    void escapedTextIsPrintableForEveryCharacter() {
        assertThat(IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
                        .filter(codePoint -> !Printable.isPrintable(printable(Character.toString(codePoint)))))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\n", "\r", "\u001b", "\u0000", "\u0085", "\u202e", "\u2066", "\u200b", "\u2028", "\ufeff", "\ud800"
            })
    void characterThatCouldForgeALineIsEscaped(String text) {
        assertThat(printable("a" + text + "b"))
                .isEqualTo(
                        "a\\u" + Integer.toHexString(0x10000 | text.charAt(0)).substring(1) + "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders/42", "Größe × 3 → 500 µs", "注文", "\ud83d\ude00", "C:\\temp \"x\""})
    void readableTextStaysAsItIs(String text) {
        assertThat(printable(text)).isSameAs(text);
    }

    @Test
    void longTextIsCutBetweenCharactersAndOnlyOnce() {
        String cut = printable("ab\n\ud83d\ude00", 9);
        assertThat(cut).isEqualTo("ab\\u000a…");
        assertThat(printable("x".repeat(5000)))
                .hasSize(Printable.MAX_LENGTH + 1)
                .satisfies(text -> assertThat(printable(text)).isEqualTo(text));
    }
}
