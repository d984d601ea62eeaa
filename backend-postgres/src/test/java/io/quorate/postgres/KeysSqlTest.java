package io.quorate.postgres;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ranges of keys. */
final class KeysSqlTest extends SqlTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /a | 0 | /a
            /a | 1 | /a, /a/b
            /a | 2 | /a, /a/b, /a/b/c
            /  | 1 | /a, /a., /a0
            /  | 2 | /a, /a., /a/b, /a/b/c, /a0
            """)
    void rangeLeavesOutItsNeighbours(String key, int depth, String expected) {
        run(entries("/a", "/a.", "/a0", "/a/b", "/a/b/c"));

        assertResult("select key from quorate.entries_in('" + key + "', " + depth + ") order by key", expected);
    }
}
