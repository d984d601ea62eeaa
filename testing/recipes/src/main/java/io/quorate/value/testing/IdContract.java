package io.quorate.value.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.recipe.IdClock;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import io.quorate.value.IdGenerator;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Contract of id generators, for every backend.
 *
 * <p>A backend's test module extends this class and supplies a fixture. Tests with blocking calls are skipped on a
 * backend in virtual time.
 */
public abstract class IdContract extends RecipeContract {

    private static final String NAME = "shop/orders";
    private static final Key ENTRY = Key.of("/ids/shop~/orders");
    private static final Key COPY = Key.of("/id-floors/shop~/orders");

    /** More than a block has. */
    private static final int MANY = IdGenerator.BLOCK_SIZE + 100;

    private static final int FEW = 50;

    private final Set<Long> all = new HashSet<>();

    /** Takes ids as {@link #takeAtOnce} does, but a few at a time, so that most calls need not wait. */
    private long take(int count, IdGenerator... generators) {
        long last = 0;
        for (int left = count; left > 0; left -= FEW) {
            last = takeAtOnce(Math.min(FEW, left), generators);
        }
        return last;
    }

    /** Takes ids, which must be new and increase, and returns the last one. */
    private long takeAtOnce(int count, IdGenerator... generators) {
        List<CompletableFuture<Long>> requests = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            for (IdGenerator generator : generators) {
                requests.add(generator.nextAsync());
            }
        }
        List<Long> ids = requests.stream().map(this::await).toList();
        int before = all.size();
        all.addAll(ids);
        assertThat(all).as("no id is repeated").hasSize(before + ids.size()).allMatch(id -> id > 0);
        if (generators.length == 1) {
            assertThat(ids).isSorted();
        }
        return ids.get(ids.size() - 1);
    }

    @Test
    void idsAreNeverRepeated() {
        fixture().require(FaultKind.EXPIRE, FaultKind.DELETE_RAW);
        Quorate client = open("a");
        IdGenerator generator = client.idGenerator(NAME);
        long last = take(MANY, generator);

        fixture().expire(session(client));
        assertThat(take(MANY, generator)).as("after the session has expired").isGreaterThan(last);

        await(client.closeAsync());
        IdGenerator restarted = open("a").idGenerator(NAME);
        last = take(MANY, restarted);

        fixture().deleteRaw(ENTRY);
        assertThat(take(2 * MANY, restarted)).as("after the entry was deleted").isGreaterThan(last);
        take(MANY, restarted, open("b").idGenerator(NAME));
    }

    /** A new backend begins at the clock's count, so it repeats no id that is below that count. */
    @Test
    void newGeneratorBeginsAtTheClock() {
        Quorate client = open("a");
        long before = IdClock.blocks(session(client));

        long block = take(1, client.idGenerator(NAME)) / IdGenerator.BLOCK_SIZE;

        if (before == 0) {
            assertThat(await(client.getAsync(ENTRY)).orElseThrow().value()).isEqualTo(Bytes.utf8("0"));
        } else {
            assertThat(block).isGreaterThan(before).isLessThanOrEqualTo(IdClock.blocks(session(client)));
        }
    }

    @Test
    void reservationWithLostReplyRepeatsNoId() {
        fixture().require(FaultKind.LOSE_REPLY);
        Quorate client = open("a");
        IdGenerator generator = client.idGenerator(NAME);
        take(1, generator);

        fixture().loseNextReply(session(client));

        takeAtOnce(3 * MANY, generator);
        take(MANY, open("b").idGenerator(NAME));
    }

    /** Reservations write the same entry, so many at once would make each other fail. */
    @Test
    void burstOfCallsReservesFewBlocksAtOnce() {
        AtomicInteger reads = new AtomicInteger();
        CompletableFuture<String> answers = new CompletableFuture<>();
        Backend backend = AlteredBackend.of(fixture().newBackend(), (operation, call) -> {
            if (!operation.equals("get")) {
                return call.get();
            }
            reads.incrementAndGet();
            return answers.thenCompose(open -> (CompletableFuture<?>) call.get());
        });
        IdGenerator generator = open(backend, options("a")).idGenerator(NAME);
        reads.set(0);
        List<CompletableFuture<Long>> ids = new ArrayList<>();
        for (int i = 0; i < 12 * IdGenerator.BLOCK_SIZE; i++) {
            ids.add(generator.nextAsync());
        }

        // Until the offset is known, each reservation begins with two reads.
        assertThat(reads.get()).isBetween(2, 2 * 4);
        answers.complete("open");
        await(CompletableFuture.allOf(ids.toArray(CompletableFuture<?>[]::new)));
        assertThat(Set.copyOf(ids.stream().map(CompletableFuture::join).toList()))
                .hasSize(ids.size());
    }

    @Test
    void firstIdSurvivesTheEndOfTheSession() {
        AtomicReference<@Nullable Session> doomed = new AtomicReference<>();
        Backend backend = AlteredBackend.of(fixture().newBackend(), (operation, call) -> {
            Session ending = operation.equals("commit") ? doomed.getAndSet(null) : null;
            return ending == null
                    ? call.get()
                    : ending.closeAsync()
                            .thenCompose(done -> CompletableFuture.failedFuture(
                                    new OutcomeUnknownException("the reply was lost", null)));
        });
        Quorate client = open(backend, options("a"));
        doomed.set(session(client));

        take(1, client.idGenerator(NAME));

        assertThat(doomed).hasValue(null);
    }

    @Test
    void floorOfOneClientHoldsForAll() {
        fixture().require(FaultKind.DELETE_RAW);
        IdGenerator early = open("early").idGenerator(NAME);
        long floor = take(10, early) + 1_000_000_000_000_000L;

        IdGenerator moved = IdGenerator.of(open("moved"), NAME, floor);
        take(MANY, moved);
        assertThat(all).filteredOn(id -> id > floor).hasSize(MANY);

        // It may hand out what it has reserved before.
        assertThat(take(4 * MANY, early)).isGreaterThan(floor);
        fixture().deleteRaw(ENTRY);
        take(4 * MANY, moved);
        assertThat(take(1, open("late").idGenerator(NAME))).isGreaterThan(floor);
        for (long invalid : new long[] {-1, Long.MAX_VALUE}) {
            assertThatThrownBy(() -> IdGenerator.of(clients().get(0), NAME, invalid))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("must be 0 to");
        }
    }

    @Test
    void floorSurvivesTheDeletionOfTheEntry() {
        fixture().require(FaultKind.DELETE_RAW);
        long floor = 1_000_000_000_000_000L;
        Quorate moved = open("moved");
        long last = take(1, IdGenerator.of(moved, NAME, floor));
        await(moved.closeAsync());

        for (Key deleted : List.of(ENTRY, COPY, Key.of("/ids"))) {
            fixture().deleteRaw(deleted);

            Quorate withoutFloor = open("new");
            long next = take(1, withoutFloor.idGenerator(NAME));
            assertThat(next).as("after %s was deleted", deleted).isGreaterThan(last);
            last = next;
            await(withoutFloor.closeAsync());
        }
    }

    @Test
    void runningClientRestoresTheCopyOfTheFloor() {
        fixture().require(FaultKind.DELETE_RAW);
        Quorate moved = open("moved");
        IdGenerator generator = IdGenerator.of(moved, NAME, 1_000_000_000_000_000L);
        take(1, generator);

        fixture().deleteRaw(COPY);
        long last = take(3 * MANY, generator);
        await(moved.closeAsync());
        fixture().deleteRaw(ENTRY);

        assertThat(take(1, open("new").idGenerator(NAME))).isGreaterThan(last);
    }

    /** An earlier release has raised the floor in the generator's entry only. */
    @Test
    void floorOfAnEarlierReleaseIsCopied() {
        fixture().require(FaultKind.DELETE_RAW);
        Quorate client = open("a");
        await(session(client)
                .commit(Commit.builder()
                        .create(ENTRY, Bytes.utf8("1000000000000"))
                        .create(COPY, Bytes.utf8("0"))
                        .build()));
        long last = take(1, client.idGenerator(NAME));
        await(client.closeAsync());

        fixture().deleteRaw(ENTRY);

        assertThat(last).isGreaterThan(1_000_000_000_000L * IdGenerator.BLOCK_SIZE);
        assertThat(take(1, open("new").idGenerator(NAME))).isGreaterThan(last);
    }

    @Test
    void lowerFloorOfARollbackChangesNothing() {
        long last = take(1, IdGenerator.of(open("new"), NAME, 1_000_000_000_000_000L));

        assertThat(take(1, IdGenerator.of(open("old"), NAME, 5_000))).isGreaterThan(last);
    }

    @Test
    void foreignDataIsNotUsedAsFloor() {
        Quorate client = open("a");
        await(session(client)
                .commit(Commit.builder().create(ENTRY, Bytes.utf8("many")).build()));

        assertThatThrownBy(() -> await(client.idGenerator(NAME).nextAsync()))
                .hasMessageContaining("another program has changed " + ENTRY);
    }

    @Test
    void callsForOneNameShareABlock() {
        Quorate client = open("a");
        long first = take(1, client.idGenerator(NAME));

        assertThat(client.idGenerator("/" + NAME)).isSameAs(client.idGenerator(NAME));
        assertThat(take(1, client.idGenerator(NAME))).isEqualTo(first + 1);
    }

    @Test
    void closedClientReturnsNoId() {
        Quorate client = open("a");
        IdGenerator generator = client.idGenerator(NAME);
        take(1, generator);
        await(client.closeAsync());

        assertThatThrownBy(() -> await(generator.nextAsync())).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(generator::next).isInstanceOf(SessionClosedException.class);
    }
}
