package io.quorate.spi.testing;

import io.quorate.ForAuthors;

/**
 * The number of things that a service keeps for its clients, counted by the service.
 *
 * @param sessions open sessions
 * @param sessionEntries entries that are owned by a session, tickets included
 * @param watches registered watches
 */
@ForAuthors
public record ServiceState(int sessions, int sessionEntries, int watches) {

    /** The state of an unused service. */
    public static final ServiceState NOTHING = new ServiceState(0, 0, 0);
}
