package io.quorate;

/** The keys above all names of each recipe. */
final class QueueKeys {

    /** Where the data of services with shards is. */
    static final Key SHARDS = Key.of("/shards");

    private QueueKeys() {}
}
