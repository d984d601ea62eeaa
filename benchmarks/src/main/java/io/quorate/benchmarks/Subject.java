package io.quorate.benchmarks;

import java.util.Locale;

/** A system in the form in which it is measured. */
enum Subject {
    QUORATE("Quorate"),
    ZOOKEEPER("ZooKeeper, Curator"),
    ETCD("etcd, jetcd"),
    RATIS("Ratis"),
    QUORATE_NO_DISK("Quorate, no disk"),
    HAZELCAST("Hazelcast CP, no disk"),
    BARE_MESSAGES("bare messages"),
    BARE_LOG("bare messages and a log"),
    QUORATE_ON_ZOOKEEPER("Quorate on ZooKeeper"),
    CURATOR("Curator"),
    QUORATE_ON_POSTGRES("Quorate on PostgreSQL"),
    SHEDLOCK("ShedLock"),
    QUORATE_ON_FAR_ZOOKEEPER("Quorate on ZooKeeper, 1 ms away"),
    FAR_CURATOR("Curator, 1 ms away"),
    QUORATE_IN_PROCESS("Quorate in the test's process"),
    CURATOR_TEST("curator-test"),
    HAZELCAST_IN_PROCESS("Hazelcast in the test's process"),
    RESILIENCE4J("Resilience4j"),
    MACHINE("this machine");

    private final String label;

    Subject(String label) {
        this.label = label;
    }

    /** Returns the name on the command line. */
    String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String label() {
        return label;
    }

    /** Returns whether the subject can do what a row measures. */
    boolean has(Row row) {
        return switch (this) {
            case RATIS -> !row.isLock();
            case QUORATE_ON_POSTGRES, SHEDLOCK -> !row.isRate();
            case QUORATE_ON_ZOOKEEPER ->
                !row.isRate() || !Section.EVERYDAY.rows().contains(row);
            case BARE_MESSAGES, BARE_LOG -> row.unit().equals("cycles/s") || row == Row.WRITE;
            default -> true;
        };
    }

    /** Returns whether it has so little code that a short warm-up is enough. */
    boolean isFloor() {
        return this == BARE_MESSAGES || this == BARE_LOG;
    }

    /** Starts the service. Only those in the process of a test can have a number of members other than three. */
    Service start(int members) throws Exception {
        return switch (this) {
            case QUORATE -> new QuorateMembers(Processes.DISK);
            case QUORATE_NO_DISK -> new QuorateMembers(Processes.MEMORY);
            case ZOOKEEPER, CURATOR -> new ZooKeeperServers(true, false);
            case QUORATE_ON_ZOOKEEPER -> new ZooKeeperServers(false, false);
            case FAR_CURATOR -> new ZooKeeperServers(true, true);
            case QUORATE_ON_FAR_ZOOKEEPER -> new ZooKeeperServers(false, true);
            case QUORATE_ON_POSTGRES -> new PostgresService(PostgresSubject.QUORATE);
            case SHEDLOCK -> new PostgresService(PostgresSubject.SHEDLOCK);
            case ETCD -> new EtcdServers();
            case RATIS -> new RatisPeers();
            case HAZELCAST -> HazelcastMembers.inProcesses();
            case BARE_MESSAGES, BARE_LOG -> new BareMessages(this == BARE_LOG);
            case QUORATE_IN_PROCESS -> InProcess.quorate(members);
            case CURATOR_TEST -> InProcess.curatorTest(members);
            case HAZELCAST_IN_PROCESS -> HazelcastMembers.inThisProcess(members);
            case RESILIENCE4J, MACHINE -> throw new UnsupportedOperationException(label + " is no service");
        };
    }
}
