package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which replies wait for the disk. Session 1 does not flush its locks, and session 2 has a ticket in a queue. */
final class UnflushedSqlTest extends SqlTest {

    private static final String TICKET = "/queue/w-" + "0".repeat(32) + "-0000000000";
    private static final String ENQUEUE = steps("enqueue,queue", "w,/queue", "1,0");
    private static final String READ_QUEUE = steps("read keys", "/queue", "1");
    private static final String NO_STEPS = steps("", "", "");

    /** The setting of the commit, and whether the reply says that it has not waited for the disk. */
    private static final String FLUSHES = "on f";

    private static final String SKIPS = "off t";

    @BeforeEach
    void createEntries() {
        run(session(1, "channel = 'news_unflushed'") + entries("/queue", "/value") + owned(2, TICKET)
                + "update quorate.entries set children_since = 0 where key = '/queue';"
                + "update quorate.entries set sequence = 0 where owner = 2;"
                + "update quorate.entries set value = 'v' where key = '/value';"
                + "select quorate.allow_unflushed();");
    }

    private static String steps(String actions, String keys, String numbers) {
        return "'{%s}', '{%s}', '{%s}'".formatted(actions, keys, numbers);
    }

    private static String reply(String steps) {
        return reply("1, 5500, 950, 0, 3, false", steps);
    }

    private static String reply(String arguments, String steps) {
        return "select current_setting('synchronous_commit'), line like '% off' from encode((quorate.exchange_reads("
                + arguments + ", " + steps + "))[1][1], 'escape') line;";
    }

    private static String changed(String key) {
        return "insert into quorate.changes (session, revision, key) values (1, 960, '" + key + "');";
    }

    @Test
    void exchangeAboutTicketsSkipsTheFlush() {
        assertTrial(reply(ENQUEUE), SKIPS);
        assertTrial(reply(steps("dequeue", TICKET, "0")), SKIPS);
        assertTrial(reply(steps("watch,read", TICKET + "," + TICKET, "0,0")), SKIPS);
        assertTrial(reply(READ_QUEUE), SKIPS);
    }

    @Test
    void otherSessionsFlush() {
        assertTrial(reply("2, 5500, 950, 0, 3, false", ENQUEUE), FLUSHES);
    }

    @Test
    void otherStepsFlush() {
        assertTrial(reply(steps("commit,update", "/,/value", "1,-1")), FLUSHES);
        assertTrial(reply(steps("read", "/value", "0")), FLUSHES);
        assertTrial(reply(steps("read", "/missing", "0")), FLUSHES);
        assertTrial(reply(steps("read keys", "/value", "1")), FLUSHES);
        assertTrial(entries("/queue/other") + reply(READ_QUEUE), FLUSHES);
    }

    @Test
    void listingOfAnEmptyOrMissingQueueSkipsTheFlush() {
        assertTrial(reply(steps("read keys", "/missing", "1")), SKIPS);
        assertTrial(reply(steps("read names", "/missing", "1")), FLUSHES);
        assertTrial(
                "update quorate.entries set temporary = true, value = null where key = '/value';"
                        + reply(steps("read keys", "/value", "1")),
                SKIPS);
    }

    @Test
    void onlyChangesOfTicketsSkipTheFlush() {
        assertTrial(changed(TICKET) + reply(NO_STEPS), SKIPS);
        assertTrial(changed(TICKET) + "delete from quorate.entries where owner = 2;" + reply(NO_STEPS), SKIPS);
        assertTrial(changed("/value") + reply(ENQUEUE), FLUSHES);
        assertTrial(changed("/removed") + reply(ENQUEUE), FLUSHES);
    }

    @Test
    void exchangeThatIsNotServedFlushes() {
        assertTrial(reply("1, 5500, 950, 32, 3, false", ENQUEUE), FLUSHES);
        assertTrial(reply("1, 5500, 950, 0, 3, true", NO_STEPS), FLUSHES);
    }

    @Test
    void firstReplyOfAnEpochFlushes() {
        assertTrial(head("epoch_stamp = 5501") + reply(ENQUEUE), FLUSHES);
    }

    @Test
    void maintenanceFlushes() {
        String exchange = "call quorate.exchange(1, 5500, 950, 32, false, 3, null, %s, null, '{}', '{}', '{}', '{}',"
                + " '{}', null)";
        String offInHex = "206f6666\"";

        assertThat(run(exchange.formatted("null, null"))).contains(offInHex);
        assertThat(run(exchange.formatted("'{5500}', '{0}'"))).doesNotContain(offInHex);
    }

    /** A former primary can expire a holder whose lease the new primary renews. */
    @Test
    void replyAfterTheRemovalOfASessionFlushes() {
        run("select quorate.remove_session(s) from quorate.session(2) s");

        assertTrial(reply("1, 5500, 1000, 0, 3, false", ENQUEUE), FLUSHES);
        assertTrial(reply("1, 5500, 1000, 0, 3, false", NO_STEPS), FLUSHES);
        assertTrial(reply("1, 5500, 1001, 0, 3, false", ENQUEUE), SKIPS);
    }

    /** A crash could otherwise bring the ticket back, and its holder could commit after the next one. */
    @Test
    void replyAfterAnEvictionFlushes() {
        assertRemovalIsFlushed(deleteInCommit(TICKET));
    }

    @Test
    void replyAfterDeleteKeyFlushes() {
        assertRemovalIsFlushed("select quorate.delete_key('" + TICKET + "');");
        assertRemovalIsFlushed("select quorate.delete_key('/queue');");
    }

    private static void assertRemovalIsFlushed(String removal) {
        assertTrial(removal + reply("1, 5500, 1000, 0, 3, false", ENQUEUE), FLUSHES);
        assertTrial(removal + reply("1, 5500, 1000, 0, 3, false", READ_QUEUE), FLUSHES);
        assertTrial(removal + reply("1, 5500, 1001, 0, 3, false", ENQUEUE), SKIPS);
    }

    private static String deleteInCommit(String key) {
        return "select quorate.apply_commit('{delete}', '{" + key + "}', '{}', '{-1}', 1, quorate.take_revisions(1));";
    }

    @Test
    void removalOfAValueCausesNoFurtherFlush() {
        assertTrial(deleteInCommit("/value") + reply(ENQUEUE), SKIPS);
        assertTrial("select quorate.delete_key('/value');" + reply(ENQUEUE), SKIPS);
    }

    @Test
    void openSessionFlushesOnceTheMarkerIsLogged() {
        assertTrial(CrashSqlTest.LOG_MARKER + reply(ENQUEUE), FLUSHES);
        assertTrial(CrashSqlTest.LOG_MARKER + reply(READ_QUEUE), FLUSHES);
    }

    @Test
    void limitOfTheReplyCausesNoFlush() {
        assertTrial(reply(steps("read keys,limit", "/queue,/", "1,10000")), SKIPS);
    }

    @Test
    void removalsAreRecordedOnlyOnceASessionSkipsFlushes() {
        String remove = "select quorate.remove_session(s) from quorate.session(2) s;";
        String recorded = "select removal_revision from quorate.crash_marker;";
        run("update quorate.crash_marker set removal_revision = null");

        assertTrial(remove + recorded, "null");
        assertTrial("select quorate.insert_session('new', 1000, 'news_unflushed', false);" + remove + recorded, "1001");
    }

    @Test
    void replyThatShowsTicketsRaisesTheStamp() {
        String isStamped = "select stamp = quorate.stamp(head) from quorate.session(1), quorate.head;";
        String stampInReply = "select split_part(line, ' ', 4)::bigint > 6000 from encode((quorate.exchange_reads("
                + "1, 5500, 950, 0, 3, false, " + READ_QUEUE + "))[1][1], 'escape') line;";

        assertTrial(reply(READ_QUEUE) + isStamped, "t");
        assertTrial(changed(TICKET) + reply(NO_STEPS) + isStamped, "t");
        assertTrial(stampInReply, "t");
    }
}
