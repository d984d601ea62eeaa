package io.quorate.embedded.internal.tree;

/**
 * A session of the replicated state, for display and for the leader's clock.
 *
 * @param id the index of the transaction that opened it
 * @param timeoutMillis the granted timeout
 * @param ownerName the name that people see
 * @param ephemerals the number of nodes that it owns
 */
public record SessionView(long id, int timeoutMillis, String ownerName, int ephemerals) {

    /** The first part of the owner names of ZooKeeper clients. The address of the client follows. */
    public static final String PORT_OWNER = "zookeeper-client-";

    /** Returns whether an owner is a client of a ZooKeeper port. */
    public static boolean isOfPort(String ownerName) {
        return ownerName.startsWith(PORT_OWNER);
    }
}
