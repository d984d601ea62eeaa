package io.quorate.embedded.internal.zookeeper;

/**
 * Writes the reply to one request of a ZooKeeper client. The connection calls it on the ensemble's loop, after the
 * replies to all earlier requests.
 */
@FunctionalInterface
interface Answer {

    /** Writes the body of the reply and returns the error code. After an error the body is dropped. */
    int write(RecordOutput output);
}
