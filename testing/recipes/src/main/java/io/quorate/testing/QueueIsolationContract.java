package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigUpdate;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import io.quorate.spi.TicketName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Only the clients of a name compete for it, on every backend and with every recipe: neither another name nor data of
 * unknown origin lets an additional client in or keeps one out.
 *
 * <p>A backend's test module extends this class and supplies a fixture.
 */
public abstract class QueueIsolationContract extends RecipeContract {

    private static final int MOST_NAMES = 40;

    /** A way to get a turn that excludes all other clients of the name. */
    private enum Recipe {
        LOCK {
            @Override
            CompletableFuture<Optional<LockLease>> take(Quorate client, String name) {
                return client.lock(name).tryAcquireAsync();
            }
        },
        WRITE_LOCK {
            @Override
            CompletableFuture<Optional<LockLease>> take(Quorate client, String name) {
                return client.readWriteLock(name)
                        .writeLock()
                        .tryAcquireAsync()
                        .thenApply(granted -> granted.map(LockLease.class::cast));
            }
        },
        SEMAPHORE {
            @Override
            CompletableFuture<Optional<LockLease>> take(Quorate client, String name) {
                return DistributedSemaphore.builder(name, 5)
                        .build(client)
                        .withPermits(3)
                        .tryAcquireAsync();
            }
        };

        /** Tries to get the turn; empty if another client is in the way. */
        abstract CompletableFuture<Optional<LockLease>> take(Quorate client, String name);
    }

    /** One turn that a client got. */
    private record Turn(Recipe recipe, String name, LockLease lease) {}

    /**
     * Uses every recipe under some names, makes more names from all keys that this has created, tickets and other
     * entries of queues included, and uses every recipe under these too, all at the same time.
     */
    @Test
    void namesMadeFromRealKeysAreIndependentOfAllOthers() {
        Quorate first = open("first");
        Set<String> names = new LinkedHashSet<>(List.of("orders/42", "orders", "orders/42/deep"));
        List<Turn> turns = takeAll(first, names);
        for (String name : names) {
            await(first.lock(name).requestRevocationAsync("to have an entry beside the tickets"));
        }
        Set<String> hostile = namesFromKeys(session(first));
        hostile.removeAll(names);
        assertThat(hostile).anyMatch(name -> TicketName.isReserved(name.substring(name.lastIndexOf('/') + 1)));
        turns.addAll(takeAll(open("hostile"), hostile));

        names.addAll(hostile);
        for (String name : names) {
            ConfigUpdate update = ConfigUpdate.replaceAll(ConfigEntries.ofText(Map.of("name", name)));
            await(first.configPublisher(name).publishAsync(update));
        }
        for (String name : names) {
            assertThat(await(first.configPublisher(name).readAsync()).entries())
                    .as("configuration %s", name)
                    .isEqualTo(ConfigEntries.ofText(Map.of("name", name)));
        }
        for (String name : names) {
            LeaderLatch latch = first.leaderLatch(name);
            latch.start();
            assertThat(await(latch.awaitAsync()).isHeld()).as("latch %s", name).isTrue();
        }
        Quorate next = open("next");
        for (Turn turn : turns) {
            assertThat(turn.lease().isHeld()).as(turn.toString()).isTrue();
            await(turn.lease().closeAsync());
            catchUp(next);
            assertThat(await(turn.recipe().take(next, turn.name())))
                    .as("%s for the next client", turn)
                    .isPresent();
        }
    }

    private List<Turn> takeAll(Quorate client, Set<String> names) {
        List<Turn> turns = new ArrayList<>();
        for (String name : names) {
            for (Recipe recipe : Recipe.values()) {
                Optional<LockLease> lease = await(recipe.take(client, name));
                assertThat(lease).as("%s %s is free", recipe, name).isPresent();
                turns.add(new Turn(recipe, name, lease.orElseThrow()));
            }
        }
        return turns;
    }

    /** Returns the ends of all keys, as far as they may be names. Those of tickets come first. */
    private Set<String> namesFromKeys(Session session) {
        Set<String> tickets = new LinkedHashSet<>();
        Set<String> others = new LinkedHashSet<>();
        for (Entry entry : await(session.snapshot(Key.ROOT)).entries()) {
            List<String> segments = entry.key().segments();
            for (int i = 1; i < segments.size(); i++) {
                String name = String.join("/", segments.subList(i, segments.size()));
                (TicketName.isReserved(entry.key().name()) ? tickets : others).add(name);
                others.add(name.replace("~/", "/"));
            }
        }
        Set<String> names = new LinkedHashSet<>();
        tickets.stream().limit(MOST_NAMES / 2).forEach(name -> {
            names.add(name);
            names.add(name.replace("~/", "/"));
        });
        others.stream().limit(MOST_NAMES / 2).forEach(names::add);
        return names;
    }

    /** The tickets of a newer release may have labels and values that this one does not know. */
    @Test
    void ticketOfUnknownKindKeepsEveryClientOut() {
        Quorate client = open("client");
        Session newer = session(open("newer"));
        List<@Nullable Bytes> values = new ArrayList<>();
        values.add(null);
        values.add(Bytes.of(new byte[] {(byte) 0xff, 0, (byte) 0xc3}));
        for (Recipe recipe : Recipe.values()) {
            LockLease lease = await(recipe.take(client, "orders")).orElseThrow();
            Key queue = lease.guard().key().parent().orElseThrow();
            await(lease.closeAsync());
            for (String label :
                    List.of("v2", "r2", "shared", "p", "p0", "p00", "p1x", "p99999999999", "0123456789abcdef")) {
                for (Bytes value : values) {
                    Ticket unknown = await(newer.enqueue(queue, label, value));
                    String what = recipe + " behind a ticket of the kind " + label;
                    assertThat(await(recipe.take(client, "orders"))).as(what).isEmpty();
                    await(newer.dequeue(unknown));
                    catchUp(client);
                    LockLease next = await(recipe.take(client, "orders"))
                            .orElseThrow(() -> new AssertionError(what + " that is gone"));
                    await(next.closeAsync());
                }
            }
        }
    }
}
