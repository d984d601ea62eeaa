package io.quorate.benchmarks;

import static io.quorate.benchmarks.Subject.BARE_LOG;
import static io.quorate.benchmarks.Subject.BARE_MESSAGES;
import static io.quorate.benchmarks.Subject.CURATOR;
import static io.quorate.benchmarks.Subject.CURATOR_TEST;
import static io.quorate.benchmarks.Subject.ETCD;
import static io.quorate.benchmarks.Subject.FAR_CURATOR;
import static io.quorate.benchmarks.Subject.HAZELCAST;
import static io.quorate.benchmarks.Subject.HAZELCAST_IN_PROCESS;
import static io.quorate.benchmarks.Subject.MACHINE;
import static io.quorate.benchmarks.Subject.QUORATE;
import static io.quorate.benchmarks.Subject.QUORATE_IN_PROCESS;
import static io.quorate.benchmarks.Subject.QUORATE_NO_DISK;
import static io.quorate.benchmarks.Subject.QUORATE_ON_FAR_ZOOKEEPER;
import static io.quorate.benchmarks.Subject.QUORATE_ON_ZOOKEEPER;
import static io.quorate.benchmarks.Subject.RATIS;
import static io.quorate.benchmarks.Subject.RESILIENCE4J;
import static io.quorate.benchmarks.Subject.ZOOKEEPER;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A table of the page, whose subjects take turns.
 *
 * @param title its heading
 * @param note the text below the heading
 * @param warmUpSeconds how long each subject runs its loads before the first round; 0 if each measurement needs a fresh
 *     process instead
 * @param subjects the systems; the table compares the others with the first one
 * @param rows the quantities
 */
record Section(String title, String note, int warmUpSeconds, List<Subject> subjects, Set<Row> rows) {

    /** The short run. Fresh processes measure these rows one after the other. */
    static final Section EVERYDAY = new Section(
            "As an application sees it",
            "",
            0,
            List.of(
                    QUORATE_NO_DISK,
                    HAZELCAST,
                    QUORATE,
                    ZOOKEEPER,
                    QUORATE_ON_ZOOKEEPER,
                    Subject.QUORATE_ON_POSTGRES,
                    Subject.SHEDLOCK),
            EnumSet.range(Row.EVERYDAY, Row.LOADED_64));

    static final List<Section> ALL = List.of(
            new Section(
                    "Three durable members over TCP",
                    "Each system forces a write to the disks of a quorum before it acknowledges it. Ratis has no locks.",
                    120,
                    List.of(QUORATE, ZOOKEEPER, ETCD, RATIS),
                    EnumSet.range(Row.LOCK_1, Row.WRITES)),
            new Section(
                    "Three members over TCP, without a disk",
                    "Quorate writes its log to a RAM disk, and Hazelcast keeps everything in memory. *Bare messages* are the floor of ZAB and Raft: three processes that"
                            + " exchange the messages of one write for each cycle, and do nothing else. *With a log*, each also has a thread that"
                            + " forces the messages to the RAM disk, and they exchange the same messages as Quorate's members. A hand-over needs at least one write, too.",
                    120,
                    List.of(QUORATE_NO_DISK, HAZELCAST, BARE_MESSAGES, BARE_LOG),
                    EnumSet.range(Row.LOCK_1, Row.WRITES)),
            new Section(
                    "The leader dies",
                    "New members start, a client writes for five seconds, and the leader's process gets a SIGKILL. The client continues to write.",
                    0,
                    List.of(QUORATE, ZOOKEEPER, ETCD, RATIS, QUORATE_NO_DISK, HAZELCAST),
                    EnumSet.of(Row.KILL)),
            new Section(
                    "Locks on ZooKeeper",
                    "Quorate's recipes and Curator's, each on three durable ZooKeeper servers with the same configuration.",
                    90,
                    List.of(QUORATE_ON_ZOOKEEPER, CURATOR),
                    EnumSet.of(Row.LOCK_1, Row.LOCK_8, Row.HANDOVER_2, Row.HANDOVER_16, Row.WRITES)),
            new Section(
                    "Locks on ZooKeeper, 1 ms away",
                    "The same, behind a proxy that delays each message by half a millisecond.",
                    60,
                    List.of(QUORATE_ON_FAR_ZOOKEEPER, FAR_CURATOR),
                    EnumSet.of(Row.LOCK_1, Row.LOCK_8, Row.WRITES)),
            new Section(
                    "A test suite's first ten starts",
                    "A fresh JVM starts the service, acquires and releases a lock, and stops the service, ten times. The figure is the sum. Beside it are the median of a"
                            + " start and the longest one, which is the first. A [class archive](../testing.md) shortens that one.",
                    0,
                    List.of(QUORATE_IN_PROCESS, CURATOR_TEST, HAZELCAST_IN_PROCESS),
                    EnumSet.of(Row.STARTS_1, Row.STARTS_3)),
            new Section(
                    "Circuit breaker",
                    "JMH calls `execute` and `executeCallable` with a lambda that captures a variable, as an application does.",
                    0,
                    List.of(QUORATE_IN_PROCESS, RESILIENCE4J),
                    EnumSet.of(Row.BREAKER_1, Row.BREAKER_2)),
            new Section(
                    "Memory",
                    "By how much the heap of one durable member grows, as the mean of 20 full collections at rest.",
                    0,
                    List.of(QUORATE_IN_PROCESS, CURATOR_TEST),
                    EnumSet.of(Row.HEAP)),
            new Section(
                    "Growth of three durable members over TCP",
                    "Writes to random entries, 1,000 in flight. Each round is long enough to include snapshots. The ratio compares a row with the first one.",
                    60,
                    List.of(QUORATE),
                    EnumSet.range(Row.ENTRIES_1000, Row.ENTRIES_MILLION)),
            new Section(
                    "Growth of three members in one process",
                    "The same writes without a network and a disk. The rows `replace-1000` and `replace-million` below show what memory alone costs.",
                    40,
                    List.of(QUORATE_IN_PROCESS),
                    EnumSet.range(Row.ENTRIES_1000, Row.ENTRIES_MILLION)),
            new Section(
                    "The machine",
                    "The parts of a commit, measured without any library.",
                    8,
                    List.of(MACHINE),
                    EnumSet.range(Row.FORCE, Row.REPLACE_MILLION)),
            new Section(
                    "What a test gains from members in its own process",
                    "**This compares different things.** Quorate's members call each other and have no disk. The others talk over TCP, and ZooKeeper forces its"
                            + " writes. The table shows how much faster a test runs, and says nothing about a cluster.",
                    50,
                    List.of(QUORATE_IN_PROCESS, CURATOR_TEST, HAZELCAST_IN_PROCESS),
                    EnumSet.of(Row.LOCK_1, Row.LOCK_64, Row.HANDOVER_16, Row.WRITE)));
}
