package io.quorate.testing.junit;

import io.quorate.recipe.RecipeHost;
import io.quorate.spi.Session;
import io.quorate.spi.Ticker;
import java.util.List;
import java.util.Objects;

/**
 * Waits for the background work of the clients in a sweep. Each run then finds the same leader and the same
 * configuration at the same step, however busy the machine is.
 */
final class BackgroundWork {

    /** Ends the wait for a client that never stops sending. */
    private static final int MAX_ROUNDS = 10;

    private BackgroundWork() {}

    /** Returns when the clients have processed all changes, and send no further requests. Blocks this thread. */
    static void await(List<? extends RecipeHost> clients) {
        List<SweptSession> sessions = clients.stream()
                .map(client -> client.context().openSession())
                .filter(Objects::nonNull)
                .flatMap(session -> session.unwrap(SweptSession.class).stream())
                .toList();
        List<Session> uncounted = sessions.stream().map(SweptSession::uncounted).toList();
        Consequences consequences = new Consequences(Ticker.system(), uncounted, clients);
        long before = -1;
        for (int round = 0; round < MAX_ROUNDS && requests(sessions) != before; round++) {
            before = requests(sessions);
            consequences.awaitCaughtUp(uncounted);
        }
    }

    private static long requests(List<SweptSession> sessions) {
        return sessions.stream().mapToLong(SweptSession::requests).sum();
    }
}
