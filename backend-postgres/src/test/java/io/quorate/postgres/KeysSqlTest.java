package io.quorate.postgres;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ranges of keys, and the first ticket of a queue. */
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /a/lock-0123456789abcdef0123456789abcdef-0000000001 | /a/older
            /a/lock-0123456789abcdef0123456789abcdef--000000001 | /a/older
            /c/lock-0123456789abcdef0123456789abcdef-0000000001 | null
            /a/value                                            | null
            """)
    void onlyATicketLearnsTheOldestTicketOfItsQueue(String removed, String expected) {
        run(entries("/a", "/a/no-ticket", "/a/newer", "/a/older", "/b", "/b/oldest", "/c") + """
                update quorate.entries set sequence = 3, created = 13 where key = '/a/newer';
                update quorate.entries set sequence = 2, created = 12 where key = '/a/older';
                update quorate.entries set sequence = 0, created = 11 where key = '/b/oldest'""");

        assertResult("select quorate.first_ticket_beside('" + removed + "')", expected);
    }
}
