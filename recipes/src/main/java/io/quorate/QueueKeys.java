package io.quorate;

/** The keys above all names of each recipe. */
final class QueueKeys {

    /** Where the data of services with shards is. */
    static final Key SHARDS = Key.of("/shards");

    /** Where the data of task queues is. */
    static final Key TASKS = Key.of("/tasks");

    private QueueKeys() {}
}
