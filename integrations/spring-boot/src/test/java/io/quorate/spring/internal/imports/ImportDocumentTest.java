package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** The import explains why it cannot read a document. */
final class ImportDocumentTest {

    @Test
    void syntaxErrorNamesItsCauseAndNoValue() {
        Map.of(
                        "pool:\n\tsize: hunter2\n", "line 2 is indented with a tab",
                        "{\n  // hunter2\n  \"size\": 10\n}\n", "line 2 has a comment",
                        "size: hunter2\na\0:\0 \0b\0\r\0\n\0", "line 2 has NUL characters")
                .forEach((document, cause) -> assertThatThrownBy(() -> ImportDocument.sections(document))
                        .hasMessageContaining(cause)
                        .hasMessageNotContaining("hunter2"));
    }
}
