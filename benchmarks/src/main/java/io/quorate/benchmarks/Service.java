package io.quorate.benchmarks;

import java.io.IOException;

/** A coordination service that runs. */
interface Service extends AutoCloseable {

    /** Opens a client with a session of its own. Client 0 creates what the others use. */
    Client client(int number) throws Exception;

    /**
     * Returns whether a member that serves the clients has become the leader. That would save them a round trip, and
     * spoil the comparison.
     */
    default boolean leaderServesClients() throws Exception {
        return false;
    }

    /** Returns the process of the member that leads. */
    default Process leader() throws Exception {
        throw new UnsupportedOperationException("its members run in this process");
    }

    /** Stops the members in this process. {@link WorkerProcess#close} ends the others. */
    @Override
    default void close() throws IOException {}
}
