package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import org.junit.jupiter.api.Test;

final class FieldsTest {

    private static final String HEADING = "thing 1";

    @Test
    void anyTextSurvivesTheRoundTrip() {
        String text = "a=b\\n\n\r$1\\";
        Bytes stored = new Fields().put("text", text).put("count", -7).format(HEADING);

        Fields read = Fields.parse(HEADING, stored).orElseThrow();

        assertThat(read.get("text")).isEqualTo(text);
        assertThat(read.number("count")).isEqualTo(-7);
    }

    @Test
    void malformedLinesAreSkippedAndMissingFieldsAreEmpty() {
        Fields read = Fields.parse(HEADING, Bytes.utf8("thing 1\n=nameless\nplain\ncount=many\n"))
                .orElseThrow();

        assertThat(read.toMap()).containsOnlyKeys("count");
        assertThat(read.number("count")).isZero();
        assertThat(read.find("other")).isEmpty();
        assertThat(read.get("other")).isEmpty();
    }

    @Test
    void valueWithAnotherHeadingIsNotRead() {
        assertThat(Fields.parse(HEADING, Bytes.utf8("thing 2\ncount=1\n"))).isEmpty();
        assertThat(Fields.parse(HEADING, Bytes.EMPTY)).isEmpty();
    }
}
