package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits and tickets. */
final class WritesSqlTest extends SqlTest {

    @BeforeEach
    void createEntries() {
        run(entries("/a", "/a/b") + owned(2, "/owned"));
    }

    private static String commit(String actions, String keys, String revisions) {
        return "select array_to_string(quorate.apply_commit('{%s}', '{%s}', '{v}', '{%s}', 1, 20), ' ');"
                .formatted(actions, keys, revisions);
    }

    /** Shortens the name of each ticket to its label and its sequence. */
    private static String enqueue(String queues, boolean listsAhead, int revision) {
        return ("select regexp_replace(array_to_string(quorate.apply_enqueue('w', 'v',"
                        + " '{%s}', %s, 1, %d), ' '), '-\\w{32}-(0{9})?', '', 'g');")
                .formatted(queues, listsAhead, revision);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            guard,guard,delete  | /a,/a,/a/b  | -1,10,10 | applied 20 /a/b
            create              | /a/c/d      | 0        | applied 20 /a/c /a/c/d
            guard,guard         | /a,/none    | 10,-1    | refused GUARD_FAILED 1
            guard               | /a          | 9        | refused GUARD_FAILED 0
            guard,create,create | /a,/new,/a  | -1,0,0   | refused KEY_EXISTS 1
            create              | /owned/c/d  | 0        | refused PARENT_IS_OWNED 0
            update              | /none       | -1       | refused NO_SUCH_KEY 0
            update              | /a          | 11       | refused UNEXPECTED_REVISION 0
            delete              | /a/b        | 9        | refused UNEXPECTED_REVISION 0
            delete              | /a          | -1       | refused HAS_CHILDREN 0
            """)
    void commitReportsItsKeysOrItsFirstFailure(String actions, String keys, String revisions, String result) {
        assertResult(commit(actions, keys, revisions), result);
    }

    @Test
    void commitChangesOnlyItsOwnEntries() {
        run(commit("update,delete,create,create owned", "/a,/a/b,/c,/d", "10,-1,0,0"));

        assertResult(
                "select key, value, created, modified, session from quorate.keys order by key",
                "/a v 10 20 null, /c null 20 20 null, /d null 20 20 0x1, /owned null 10 10 0x2");
    }

    @Test
    void quarantineHoldsBackRevisions() {
        assertTrial("select quorate.take_revisions(2); select revision, bucket from quorate.head", "1002 31");
        assertTrial(QUARANTINE + "select quorate.take_revisions(1), quorate.take_revisions(0)", "null 1000");
    }

    @Test
    void writeNamesALockedEntryWithoutWaiting() {
        hold(fenced("/a") + "select from quorate.entries where key = '/a/b' for share");

        assertResult("select quorate.lock_entries('{delete,delete,delete}', '{/none,/owned,/a}')", "/a");
        assertResult("select quorate.lock_entries('{dequeue}', '{/a}')", "/a");
        assertResult("select quorate.lock_entries('{update,update}', '{/a,/a/b}')", "/a/b");
        assertResult("select quorate.lock_entries('{guard,read}', '{/a/b,/a/b}')", "null");
    }

    @Test
    void ticketFollowsTheTicketsOfItsOwnQueue() {
        assertResult(enqueue("/a", true, 11), "enqueued 11 w0 /a/w0");
        assertResult(enqueue("/a,/q", true, 12), "enqueued 12 w0,w1 w0 /a/w1 /q /q/w0");
        run(commit("create", "/a/plain", "0"));
        assertResult(enqueue("/q", false, 21), "enqueued 21 w1 /q/w1");
        assertResult(enqueue("/q", true, 22), "enqueued 22 w0,w1,w2 /q/w2");
        assertResult(enqueue("/a", true, 23), "enqueued 23 w0,w1,w2 /a/w2");
        assertResult("select key from quorate.entries where temporary", "/q");
    }

    @ParameterizedTest
    @ValueSource(longs = {Integer.MAX_VALUE, (1L << 32) - 6})
    void sequenceInANameWrapsAround(long last) {
        run("update quorate.entries set sequence = " + last + " where key = '/a/b'");

        assertThat(run(enqueue("/a", false, 11))).endsWith("/a/w%010d".formatted((int) (last + 1)));
    }

    @Test
    void queueBelowAnOwnedEntryRefusesAllTickets() {
        assertResult(enqueue("/owned", true, 11), "refused PARENT_IS_OWNED 0");
        assertResult(enqueue("/a,/owned/q", true, 11), "refused PARENT_IS_OWNED 1");
        assertResult(KEYS, "/a, /a/b, /owned");
    }

    @Test
    void scansOfAQueueBeginAtItsOldestChild() {
        String since = "select key, children_since from quorate.entries where children_since > 0";
        assertTrial(enqueue("/a", false, 500) + since, "");

        run("update quorate.entries set created = 200 where key = '/a/b'");
        assertTrial(enqueue("/a", false, 500) + since, "/a 200");

        hold("select from quorate.entries where key = '/a' for share");
        assertTrial(enqueue("/a", false, 500) + since, "");
    }

    @Test
    void fullDiskUndoesTheWholeCommit() {
        run(before("insert on quorate.entries", "raise disk_full"));

        assertResult(commit("delete,create", "/a/b,/c", "-1,0"), "full");
        assertResult(KEYS, "/a, /a/b, /owned");
    }
}
