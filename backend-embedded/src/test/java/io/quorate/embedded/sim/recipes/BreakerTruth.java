package io.quorate.embedded.sim.recipes;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.spi.Session;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The committed entries of one breaker.
 *
 * <p>N11: each state follows from the previous one. A permit is created only while the breaker is not closed, and each
 * probe has one.
 */
final class BreakerTruth {

    private final SimulatedEngine engine;
    private final int permittedProbes;
    private final Key root;
    private final Key stateKey;
    private final Key permitsKey;
    private State last = State.INITIAL;
    private long lookedAt;

    /**
     * The content of the state entry.
     *
     * @param revision the revision that wrote it
     */
    private record State(long revision, CircuitBreaker.State name, long epoch) {

        static final State INITIAL = new State(0, CircuitBreaker.State.CLOSED, 0);

        static State of(@Nullable Entry entry) {
            if (entry == null) {
                return INITIAL;
            }
            Map<String, String> fields = new HashMap<>();
            for (String line : entry.optionalValue().map(Bytes::utf8).orElse("").split("\n", -1)) {
                String[] parts = line.split("=", 2);
                fields.put(parts[0], parts.length == 2 ? parts[1] : "");
            }
            return new State(
                    entry.modRevision(),
                    CircuitBreaker.State.valueOf(fields.getOrDefault("state", "")),
                    Long.parseLong(fields.getOrDefault("epoch", "")));
        }

        boolean mayBecome(State next) {
            return next.epoch == epoch + 1
                    && next.name != name
                    && (name != CircuitBreaker.State.CLOSED || next.name == CircuitBreaker.State.OPEN);
        }
    }

    BreakerTruth(SimulatedEngine engine, String name, int permittedProbes) {
        this.root = Key.of("/breakers").child(name);
        this.engine = engine;
        this.permittedProbes = permittedProbes;
        this.stateKey = root.child("state");
        this.permitsKey = root.child("permits");
    }

    /** Checks the commits since the last call. */
    void check() {
        long now = engine.committedIndex();
        if (now == lookedAt) {
            return;
        }
        for (Entry each : engine.versionsSince(stateKey, lookedAt)) {
            State next = State.of(each);
            if (next.revision() > last.revision()) {
                if (!last.mayBecome(next)) {
                    engine.violated("StatesFollow", last + " becomes " + next);
                }
                last = next;
            }
        }
        if (engine.hasChangedSince(permitsKey, lookedAt)) {
            checkPermits(now);
        }
        lookedAt = now;
    }

    private void checkPermits(long now) {
        List<Entry> permits = permitsAt(now);
        for (Entry permit : permits) {
            State under = State.of(engine.committed(stateKey, permit.createRevision()));
            if (under.name() == CircuitBreaker.State.CLOSED) {
                engine.violated("PermitsOfTheOutage", permit.key() + " is given under " + under);
            }
        }
        if (permits.size() > permittedProbes) {
            engine.violated("PermitsAreLimited", last + " has " + permits.size() + " permits");
        }
    }

    /** Returns whether a window or a permit belongs to a session other than the given ones. */
    boolean hasOtherOwners(List<SessionId> sessions) {
        return engine.committedBelow(root, engine.committedIndex()).values().stream()
                .anyMatch(entry -> entry.isSessionOwned() && !sessions.contains(entry.owner()));
    }

    private List<Entry> permitsAt(long index) {
        return engine.committedBelow(permitsKey, index).values().stream()
                .filter(entry -> entry.key().isChildOf(permitsKey))
                .toList();
    }

    /** Checks that a client has a permit for its probes, and leaves one probe to each other holder. */
    void checkProbes(RecipeClient client, long epoch, int probes) {
        Session session = client.session();
        if (session == null
                || !engine.isOpen(session.id().value())
                || last.name() != CircuitBreaker.State.HALF_OPEN
                || last.epoch() != epoch) {
            // The client does not know yet that its round or its session has ended.
            return;
        }
        long permits = permitsAt(engine.committedIndex()).stream()
                .filter(permit -> session.id().equals(permit.owner()))
                .count();
        if (permits != 1 || probes + permitsAt(engine.committedIndex()).size() - 1 > permittedProbes) {
            engine.violated(
                    "ProbesHavePermits", client.name() + " makes " + probes + " probes with " + permits + " permits");
        }
    }
}
