package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Each change reaches its watchers, and no other session. */
final class WatchesSqlTest extends SqlTest {

    @Test
    void unwatchRemovesExactlyOneWatch() {
        run(watch(1, "/a", 0) + watch(1, "/a", 1) + watch(1, "/b", 0) + watch(2, "/a", 0));

        run("select quorate.change_watches(1, '{watch,unwatch,read}', '{/c,/a,/b}', '{2,0,0}')");

        assertResult("select * from quorate.watches order by 1, 2", "/a 1 1, /a 2 0, /b 1 0, /c 1 2");
    }

    @Test
    void changeIsRecordedForTheWatchesThatReachIt() {
        run(watch(1, "/a", 0) + watch(2, "/a", 1) + watch(3, "/a", 2) + watch(4, "/b", 2));

        assertResult("select quorate.announce('{/a,/a/b,/a/b/c/d}', 7)", "{1,2,3}");
        assertResult(CHANGES, "1 7 /a, 2 7 /a, 2 7 /a/b, 3 7 /a, 3 7 /a/b, 3 7 /a/b/c/d");
    }

    @Test
    void changeWithManyWatchersTakesOneRow() {
        run("insert into quorate.watches select '/a', generate_series(1, 9), 0; select quorate.announce('{/a}', 7)");

        assertResult(CHANGES, "0 7 /a");
    }

    @Test
    void sessionFetchesOnlyItsOwnUnseenChanges() {
        run(watch(1, "/a", 1) + watch(2, "/b", 0) + """
                insert into quorate.changes values (1, 7, '/a/seen'), (1, 8, '/a/own'), (2, 8, '/a/foreign'),
                    (0, 7, '/a/old'), (0, 8, '/a/common'), (0, 8, '/b')""");

        assertResult("select * from quorate.changes_for(1, 7) order by 1", "/a/common, /a/own");
    }

    @Test
    void notificationDoesNotWaitForTheDisk() throws Exception {
        assertResult(AS_WORKER + "select quorate.notify('{2,3}', 7000);" + SETTINGS, "off 7s");

        assertThat(notified()).containsExactly("2");
    }

    @Test
    void pollReportsChangesAndEndedSessions() {
        String poll = AS_WORKER + "select quorate.sessions_with_news('{1,2,3}', '{7,7,7}')";

        assertTrial("insert into quorate.changes values (1, 8, '/a'), (2, 7, '/a');" + poll, "{1,3}");
        assertTrial(session(2, "ended = true") + poll, "{2,3}");
    }
}
