package io.quorate.spi.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.spi.Session;
import io.quorate.spi.kit.Blocking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Runs recipes on the in-memory model backend, in virtual time on the test's thread. A test opens clients, injects
 * faults, checks invariants with {@link #watch}, and ends with {@link #heal} and {@link #closeAll}.
 */
@ForAuthors
public final class ModelSimulation {

    private static final int LONGEST_PAUSE_MILLIS = 8_000;
    private static final int TRACE_LINES = 30;

    private final ModelFixture fixture;
    private final VirtualTime world;
    private final RandomGenerator random;
    private final List<Quorate> clients = new ArrayList<>();
    private final Set<Key> deleted = new HashSet<>();

    /** A fault of a session. */
    public enum SessionFault {
        /** The connection breaks. */
        CUT,
        /** The connection stays open and carries nothing. */
        HANG,
        /** The connection works again. */
        RESTORE,
        /** The backend ends the session. */
        EXPIRE,
        /** The client's process stops for a while. */
        PAUSE,
        /** The reply to the next write is lost. */
        LOSE_REPLY
    }

    /** Creates a world without clients. */
    public ModelSimulation(long seed, Duration latency) {
        this.fixture = new ModelFixture(seed, latency);
        this.world = fixture.time();
        this.random = world.random();
    }

    /** Returns the fixture, which has the service and its faults. */
    public ModelFixture fixture() {
        return fixture;
    }

    /** Returns the time. */
    public VirtualTime world() {
        return world;
    }

    /** Returns the source of all randomness. */
    public RandomGenerator random() {
        return random;
    }

    /** Returns a random time of at least a millisecond. */
    public Duration randomTime(int maxMillis) {
        return Duration.ofMillis(1 + random.nextInt(maxMillis));
    }

    // ---- clients

    /** Opens a client whose callbacks run on an event loop of its own. */
    public Quorate open(String owner) {
        Quorate.Builder options = Quorate.builder()
                .ownerName(owner)
                .sessionTimeout(fixture.sessionTimeout())
                .callbackExecutor(world.newEventLoop("callbacks of " + owner));
        Quorate client = fixture.await(options.openAsync(fixture.newBackend()));
        clients.add(client);
        return client;
    }

    /** Returns the clients, in the order in which they were opened. */
    public List<Quorate> clients() {
        return List.copyOf(clients);
    }

    private static Optional<Session> session(Quorate client) {
        CompletableFuture<Session> current = client.context().session();
        return current.isDone() && !current.isCompletedExceptionally()
                ? Optional.of(Blocking.join(current))
                : Optional.empty();
    }

    /** Closes all clients, and checks that they leave nothing and that no callback has thrown. */
    public void closeAll() {
        clients.forEach(client -> fixture.await(client.closeAsync()));
        fixture.eventually(() -> fixture.audit().equals(ServiceState.NOTHING), "the service keeps nothing");
        world.advance(Duration.ofSeconds(30));
        assertThat(world.uncaught()).isEmpty();
    }

    // ---- faults

    /** Causes a fault in the session of a client, if it has one. */
    public void strike(Quorate client, SessionFault fault) {
        session(client).ifPresent(session -> {
            switch (fault) {
                case CUT -> fixture.cut(session);
                case HANG -> fixture.hang(session);
                case RESTORE -> fixture.restore(session);
                case EXPIRE -> byForce(() -> fixture.expire(session));
                case PAUSE -> fixture.pause(session, randomTime(LONGEST_PAUSE_MILLIS));
                case LOSE_REPLY -> {
                    if (fixture.service().isOpen(session.id())) {
                        fixture.loseNextReply(session);
                    }
                }
            }
        });
    }

    /** Deletes an entry and all below it, as an operator would. */
    public void delete(Key key) {
        byForce(() -> fixture.deleteRaw(key));
    }

    /** Runs an action that takes entries away from sessions that are proven to live. */
    private void byForce(Runnable action) {
        Set<Key> before = fixture.service().keys();
        action.run();
        Set<Key> after = fixture.service().keys();
        before.stream().filter(key -> !after.contains(key)).forEach(deleted::add);
    }

    /** Returns whether a holder's entry exists. If not, it was removed by force, and the holder has not noticed yet. */
    public boolean hasEntry(Object held, Key key) {
        boolean exists = fixture.service().exists(key);
        if (!exists && !deleted.contains(key)) {
            throw new AssertionError(held + " is held without its entry; trace " + tail());
        }
        return exists;
    }

    /** Ends all faults. */
    public void heal() {
        fixture.startService();
        clients.forEach(client -> strike(client, SessionFault.RESTORE));
        // A session that opens while its predecessor is being forgotten may still carry a fault of the last moment.
        world.after(Duration.ofSeconds(5), () -> clients.forEach(client -> strike(client, SessionFault.RESTORE)));
    }

    // ---- looking

    /** Lets time pass until a condition holds, and checks the invariants after each event. */
    public void watch(Runnable check, BooleanSupplier condition, Duration limit) {
        world.runUntil(
                () -> {
                    check.run();
                    return condition.getAsBoolean();
                },
                limit);
    }

    /** Returns what happened last. */
    public String tail() {
        List<String> trace = world.trace();
        return "\n" + String.join("\n", trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size()));
    }
}
