package io.quorate.embedded.sim.recipes;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.lease.LockLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;

/**
 * The instances of an application whose data is restored and moved. They write entries and share one lock. Across all
 * places, the lock must have one holder at a time, and its tokens must rise.
 */
final class MovingApplication {

    static final Key DATA = Key.of("/data");

    /** Longer than most commands take, so that a command that does not wait for a holder shows. */
    static final Duration LONGEST_SESSION_TIMEOUT = Duration.ofMillis(2_500);

    private static final int KEYS = 6;

    private final SimulatedEngine engine;
    private final IntSupplier numbers;
    private final Map<RecipeClient, Key> clients = new LinkedHashMap<>();
    private final Map<RecipeClient, LockLease> leases = new LinkedHashMap<>();
    private final Set<RecipeClient> cutOff = new HashSet<>();
    private final Set<Key> lost = new HashSet<>();
    private final NavigableSet<Integer> acknowledged = new TreeSet<>();
    private int writes;
    private int writesBeforeRestore;
    private long highestToken;

    MovingApplication(SimulatedEngine engine, IntSupplier numbers) {
        this.engine = engine;
        this.numbers = numbers;
    }

    long highestToken() {
        return highestToken;
    }

    /** Starts two instances in a place, and stops all earlier ones but one. */
    void restartAt(Key place) {
        List<RecipeClient> old = new ArrayList<>(clients.keySet());
        old.sort(Comparator.comparing(client -> !holds(client)));
        old.stream().skip(1).forEach(this::stop);
        start(place);
        start(place);
    }

    /** Makes a place unreachable for good. A holder there keeps its lease until the deadline. */
    void lose(Key place) {
        lost.add(place);
        clients.keySet().stream().filter(client -> !holds(client)).forEach(RecipeClient::kill);
        cutOffHolder();
    }

    /** Keeps the holder from learning of a restore or a move. It works until its lease has ended. */
    void cutOffHolder() {
        for (RecipeClient client : clients.keySet()) {
            if (holds(client) && cutOff.add(client)) {
                client.process().hangForGood();
                engine.after(LONGEST_SESSION_TIMEOUT.toNanos() / 1_000, client::kill);
            }
        }
    }

    void replaceTheDead() {
        for (RecipeClient client : List.copyOf(clients.keySet())) {
            if (!client.isAlive()) {
                start(requireNonNull(clients.get(client)));
                stop(client);
            }
        }
    }

    private void stop(RecipeClient client) {
        client.kill();
        clients.remove(client);
        leases.remove(client);
        engine.remove(client.process());
    }

    private void start(Key place) {
        int number = numbers.getAsInt();
        Duration timeout = engine.random().chance(0.5) ? LONGEST_SESSION_TIMEOUT : Duration.ofMillis(500);
        RecipeClient client = new RecipeClient(
                engine,
                number,
                "c" + number,
                0,
                options -> options.namespace(place).sessionTimeout(timeout),
                () -> lost.contains(place));
        clients.put(client, place);
        write(client, place);
        acquire(client);
    }

    // ---- entries

    /** Changes two entries in one commit, and adds a receipt that no client deletes. */
    private void write(RecipeClient client, Key place) {
        int number = ++writes;
        Bytes value = Bytes.utf8("v" + number);
        Commit.Builder commit = Commit.builder().create(receipt(number), value);
        for (String half : List.of("a", "z")) {
            Key key = DATA.child(half + engine.random().below(KEYS / 2));
            if (engine.committed(absolute(place, key)) == null) {
                commit.create(key, value);
            } else if (engine.random().chance(0.5)) {
                commit.update(key, value);
            } else {
                commit.delete(key);
            }
        }
        client.quorate().commitAsync(commit.build()).whenComplete((done, failure) -> {
            if (failure == null) {
                acknowledged.add(number);
            }
            client.later(150, () -> write(client, place));
        });
    }

    private static Key receipt(int number) {
        return DATA.child("receipt-" + (100_000 + number));
    }

    static Key absolute(Key place, Key key) {
        return Key.of(place.toString() + key);
    }

    /** Called after a restore, which may lose all writes so far. */
    void forgetWrites() {
        writesBeforeRestore = writes;
    }

    void checkWritesAreIn(Key place) {
        for (int number : acknowledged.tailSet(writesBeforeRestore, false)) {
            if (engine.committed(absolute(place, receipt(number))) == null) {
                engine.violated("NoLostWrite", place + " lacks the acknowledged write " + number);
            }
        }
    }

    // ---- the lock

    private void acquire(RecipeClient client) {
        client.quorate().lock("orders").acquireAsync().whenComplete((lease, failure) -> {
            if (failure != null) {
                client.later(200, () -> acquire(client));
                return;
            }
            if (lease.isHeld()) {
                granted(client, lease);
            }
            client.later(engine.random().chance(0.3) ? 1_500 : 100, () -> {
                if (!cutOff.contains(client)) {
                    leases.remove(client);
                    lease.closeAsync().whenComplete((done, unclean) -> client.later(50, () -> acquire(client)));
                }
            });
        });
    }

    private void granted(RecipeClient client, LockLease lease) {
        String grant = client.name() + " in " + clients.get(client) + " has the token " + lease.token();
        engine.trace("*", grant);
        for (RecipeClient other : clients.keySet()) {
            if (holds(other)) {
                engine.violated("OneHolder", grant + " while " + other.name() + " holds the lock");
            }
        }
        if (lease.token() <= highestToken) {
            engine.violated("TokensRise", grant + " after " + highestToken);
        }
        highestToken = lease.token();
        leases.put(client, lease);
    }

    private boolean holds(RecipeClient client) {
        LockLease lease = leases.get(client);
        return lease != null && client.isAlive() && lease.isHeld();
    }
}
