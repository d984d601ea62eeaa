package io.quorate.inspector;

import io.quorate.Key;
import io.quorate.spi.OpenSession;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lists the sessions of clients. The name of a row is the id of its session. */
final class SessionSection extends Section<OpenSession> {
    private final StateCache stateCache;
    private final boolean canEnd;

    SessionSection(StateCache stateCache, boolean canEnd) {
        this.canEnd = canEnd;
        this.stateCache = stateCache;
    }

    @Override
    void await() throws InterruptedException {
        stateCache.sessions.await();
    }

    @Override
    Duration awaitAge() throws InterruptedException {
        return stateCache.sessions.awaitAge();
    }

    @Override
    Map<String, OpenSession> all() {
        Map<String, OpenSession> all = new LinkedHashMap<>();
        stateCache.sessions.known().orElse(List.of()).stream()
                .sorted(Comparator.comparing(
                        (OpenSession session) -> session.owner().orElse("")))
                .forEach(session -> all.put(Long.toHexString(session.id().value()), session));
        return all;
    }

    @Override
    boolean matches(String name, OpenSession session, Search search) {
        return search.finds(name) || search.finds(session.owner().orElse(""));
    }

    @Override
    void row(OpenSession session, Map<String, Object> row) {
        row.put("owner", session.owner().orElse(""));
        session.timeout().ifPresent(timeout -> row.put("timeoutMillis", timeout.toMillis()));
        row.put("entries", session.entries().size());
    }

    @Override
    void details(String name, OpenSession session, Map<String, Object> item) {
        item.put("canEnd", canEnd);
        item.put(
                "keys",
                session.entries().stream().limit(MOST).map(Key::toString).toList());
    }
}
