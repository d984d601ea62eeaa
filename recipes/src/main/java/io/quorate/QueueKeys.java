package io.quorate;

/** The keys above all names of each recipe. */
final class QueueKeys {

    /** Where the candidates of latches and elections stand. */
    static final Key LEADERS = Key.of("/leaders");

    /** Where the instances of scheduled jobs wait for their turn. */
    static final Key JOBS = Key.of("/jobs/queues");

    /** Where the due times and runs of scheduled jobs are, which are no queues. */
    static final Key JOB_ENTRIES = Key.of("/jobs/entries");

    /** Where the data of services with shards is. */
    static final Key SHARDS = Key.of("/shards");

    /** Where the data of task queues is. */
    static final Key TASKS = Key.of("/tasks");

    private QueueKeys() {}
}
