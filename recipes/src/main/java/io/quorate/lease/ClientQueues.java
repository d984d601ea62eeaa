package io.quorate.lease;

import io.quorate.recipe.ClientResources;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Session;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds the {@link SessionQueues} of each session of a client, and ends their leases when the client closes. Each
 * client has one instance, in which an {@link Acquisition} looks up the lock queues of its session.
 */
final class ClientQueues {

    /** Each entry is confined to the event loop of its session. Two exist only while the older session is ending. */
    private final Map<Session, SessionQueues> bySession = new ConcurrentHashMap<>();

    private ClientQueues(RecipeContext context) {
        context.beforeSessionCloses(session -> of(session).end());
        context.shared(ClientResources.class, ClientResources::withoutThreads)
                .onRelease(() -> bySession.values().forEach(SessionQueues::dropIdle));
    }

    /** Returns the queues of a session. Called on its event loop. */
    static SessionQueues of(RecipeContext context, Session session) {
        return context.shared(ClientQueues.class, ClientQueues::new).of(session);
    }

    private SessionQueues of(Session session) {
        SessionQueues known = bySession.get(session);
        if (known != null) {
            return known;
        }
        SessionQueues queues = SessionQueues.of(session);
        if (!session.state().isTerminal()) {
            bySession.put(session, queues);
            session.onState(state -> {
                if (state.isTerminal()) {
                    bySession.remove(session);
                }
            });
        }
        return queues;
    }
}
