package io.quorate.benchmarks;

import java.util.Locale;

/** A quantity that is measured. */
enum Row {
    EVERYDAY("fresh JVM, 20 new lock names a second, handle and acquire", "ms"),
    IDLE("CPU time of the idle service and one client", "ms a second"),
    LOAD_START("first 10 s of load, 8 threads", "cycles/s"),
    LOAD_MIDDLE("next 20 s, 8 threads", "cycles/s"),
    LOADED_8("next 15 s, 8 threads", "cycles/s"),
    LOADED_64("next 15 s, 64 threads", "cycles/s"),
    LOCK_1("own lock each, 1 thread", "cycles/s"),
    LOCK_8("own lock each, 8 threads", "cycles/s"),
    LOCK_64("own lock each, 64 threads", "cycles/s"),
    HANDOVER_2("one lock, 2 clients", "hand-overs/s"),
    HANDOVER_16("one lock, 16 clients", "hand-overs/s"),
    WRITE("writes, one after the other", "writes/s"),
    WRITES("writes, 1,000 in flight", "writes/s"),
    KILL("longest pause of a writer after SIGKILL of the leader", "ms"),
    STARTS_1("a test suite's first ten starts, 1 member", "ms"),
    STARTS_3("a test suite's first ten starts, 3 members", "ms"),
    BREAKER_1("call through a closed circuit breaker, 1 thread", "ns"),
    BREAKER_2("call through a closed circuit breaker, 2 threads", "ns"),
    HEAP("heap for each of 100,000 entries of 100 bytes", "bytes"),
    ENTRIES_1000("1 session, 1,000 entries", "writes/s"),
    SESSIONS_1000("1,000 sessions, 1,000 entries", "writes/s"),
    ENTRIES_MILLION("1 session, 998,000 entries", "writes/s"),
    FORCE("append 100 bytes and force them to the disk", "times/s"),
    ROUND_TRIP("100 bytes over TCP loopback and back", "times/s"),
    REPLACE_1000("replace a value in three hash tables of 1,000 entries", "times/s"),
    REPLACE_MILLION("replace a value in three hash tables of 998,000 entries", "times/s");

    private final String title;
    private final String unit;

    Row(String title, String unit) {
        this.title = title;
        this.unit = unit;
    }

    /** Returns the name on the command line. */
    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String title() {
        return title;
    }

    String unit() {
        return unit;
    }

    boolean isLock() {
        return unit.equals("cycles/s") || unit.equals("hand-overs/s");
    }

    /** Returns whether a test suite's start is measured, with all members in its process. */
    boolean isStart() {
        return this == STARTS_1 || this == STARTS_3;
    }

    /** Returns whether the row has a state of its own size, and therefore members of its own. */
    boolean isGrowth() {
        return this == ENTRIES_1000 || this == SESSIONS_1000 || this == ENTRIES_MILLION;
    }

    /** Returns whether a larger figure is better. */
    boolean isRate() {
        return unit.endsWith("/s");
    }
}
