package io.quorate.postgres;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The two checks of a fenced transaction. */
final class FenceSqlTest extends SqlTest {

    private static final String ENDED = error(SqlFailures.LEASE_ENDED);
    private static final String CHECK = "set constraints all immediate;";

    /** Demands that the first entry exists, and that the second one is unchanged. */
    private static final String PROTECT = protect("{/exists,/unchanged}", "{-1,10}");

    @BeforeEach
    void createEntries() {
        run(entries("/exists", "/unchanged", "/other"));
    }

    private static String protect(String keys, String revisions) {
        return AS_WORKER + "select quorate.protect(quorate.origin(), '" + keys + "', '" + revisions + "');";
    }

    private static String update(String key) {
        return "update quorate.entries set modified = 11 where key = '" + key + "';";
    }

    private static String delete(String key) {
        return "delete from quorate.entries where key = '" + key + "';";
    }

    static List<String> endsOfTheLease() {
        return List.of(delete("/exists"), delete("/unchanged"), update("/unchanged"));
    }

    @ParameterizedTest
    @MethodSource("endsOfTheLease")
    void leaseThatHasEndedIsRefusedAtOnce(String end) {
        assertTrial(end + PROTECT, ENDED);
    }

    @ParameterizedTest
    @MethodSource("endsOfTheLease")
    void leaseThatEndsLaterIsRefusedByTheCommit(String end) {
        run("begin;" + PROTECT);
        other(end);

        assertResult("commit", ENDED);
    }

    @ParameterizedTest
    @MethodSource("endsOfTheLease")
    void leaseCannotEndBetweenCheckAndCommit(String end) {
        hold(PROTECT + CHECK);

        assertTrial(end, WAITS);
    }

    @Test
    void checkBlocksNeitherOtherWritesNorOtherFences() {
        hold(PROTECT + CHECK);

        assertTrial(update("/exists") + delete("/other") + PROTECT + CHECK, "");
    }

    @Test
    void commitLeavesNoRow() {
        run(PROTECT);

        assertResult("select count(*) from quorate.fences", "0");
    }

    @Test
    void leaseOfAnotherDatabaseIsRefused() {
        assertTrial("select quorate.protect('elsewhere', '{/exists}', '{-1}')", error(SqlFailures.OTHER_DATABASE));
    }

    @Test
    void checkFollowsTheDeferredTriggersOfTheApplication() {
        run("""
                create temp table orders ();
                create function pg_temp.evict() returns trigger language plpgsql
                as 'begin delete from quorate.entries; return null; end';
                create constraint trigger evict after insert on orders initially deferred
                for each row execute function pg_temp.evict()""");

        assertTrial(PROTECT + "set role app; insert into orders default values; commit", ENDED);
    }

    @Test
    void checkRunsWhileOrdinaryTriggersAreOff() {
        run("begin;" + AS_ADMINISTRATOR + "set local session_replication_role = replica;" + PROTECT);
        other(delete("/exists"));

        assertResult("commit", ENDED);
    }

    @Test
    void triggerRefusesAForeignTable() {
        assertTrial("""
                create temp table bait (like quorate.fences);
                create trigger bait after insert on bait for each row execute function quorate.check_fence();
                insert into bait values ('{}', '{}', true)""", DENIED);
    }
}
