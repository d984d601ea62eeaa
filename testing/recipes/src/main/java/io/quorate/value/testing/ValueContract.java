package io.quorate.value.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.RecipeContract;
import io.quorate.value.AtomicValue;
import io.quorate.value.AtomicValue.Versioned;
import io.quorate.value.DistributedAtomicLong;
import io.quorate.value.ValueCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Contract of atomic values and numbers, for every backend.
 *
 * <p>A backend's test module extends this class and supplies a fixture. Tests with blocking calls are skipped on a
 * backend in virtual time.
 */
public abstract class ValueContract extends RecipeContract {

    private static final String NAME = "stock/42";
    private static final Key NUMBER = Key.of("/atomic-longs/stock~/42");
    private static final Key VALUE = Key.of("/atomic-values/stock~/42");

    // ---- additions

    @Test
    void everyAdditionOfEveryClientCounts() {
        List<CompletableFuture<Long>> sums = new ArrayList<>();
        List<DistributedAtomicLong> numbers = List.of(number("a"), number("b"), number("c"));
        for (int i = 0; i < 40; i++) {
            numbers.forEach(number -> sums.add(number.addAndGetAsync(1)));
        }

        assertThat(sums.stream().map(this::await))
                .as("each addition has a sum of its own")
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(1, 120).boxed().toList());
        assertThat(value(numbers.get(0))).isEqualTo(120);
    }

    @Test
    void additionWithLostReplyCountsOnce() {
        fixture().require(FaultKind.LOSE_REPLY);
        Quorate client = open("a");
        DistributedAtomicLong number = client.atomicLong(NAME);
        await(number.addAndGetAsync(1));
        fixture().loseNextReply(session(client));

        assertThat(await(number.addAndGetAsync(1))).isEqualTo(2);

        assertThat(value(number)).isEqualTo(2);
    }

    @Test
    void onlyTheAdditionThatOverflowsFails() {
        Quorate client = open("a");
        DistributedAtomicLong number = client.atomicLong(NAME);
        await(number.updateAndGetAsync(before -> Long.MAX_VALUE - 1));

        // The first one is committed alone, the others together.
        List<CompletableFuture<Long>> sums = beforeAnyResult(
                client, () -> List.of(number.addAndGetAsync(1), number.addAndGetAsync(1), number.addAndGetAsync(-7)));

        assertThat(await(sums.get(0))).isEqualTo(Long.MAX_VALUE);
        assertThatThrownBy(() -> await(sums.get(1)))
                .isInstanceOf(ArithmeticException.class)
                .hasMessageContaining(NAME);
        assertThat(await(sums.get(2))).isEqualTo(Long.MAX_VALUE - 7);
        assertThat(value(number)).isEqualTo(Long.MAX_VALUE - 7);
    }

    @Test
    void onlyTheLatestNumberDecidesAboutAnOverflow() {
        DistributedAtomicLong number = number("a");
        DistributedAtomicLong other = number("b");
        await(number.addAndGetAsync(1));
        await(number.addAndGetAsync(Long.MAX_VALUE - 1));
        await(other.addAndGetAsync(-5));

        assertThat(await(number.addAndGetAsync(5))).isEqualTo(Long.MAX_VALUE);
        assertThatThrownBy(() -> await(other.addAndGetAsync(5))).isInstanceOf(ArithmeticException.class);
        assertThat(value(other)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void cancelledAdditionThatWasNotSentDoesNotCount() {
        Quorate client = open("a");
        DistributedAtomicLong number = client.atomicLong(NAME);
        await(number.addAndGetAsync(1));

        List<CompletableFuture<Long>> sums = beforeAnyResult(client, () -> {
            CompletableFuture<Long> sent = number.addAndGetAsync(1);
            CompletableFuture<Long> waiting = number.addAndGetAsync(100);
            CompletableFuture<Long> last = number.addAndGetAsync(1);
            waiting.cancel(false);
            return List.of(sent, waiting, last);
        });

        assertThat(await(sums.get(0))).isEqualTo(2);
        assertThatThrownBy(() -> await(sums.get(1))).isInstanceOf(CancellationException.class);
        assertThat(await(sums.get(2))).isEqualTo(3);
        assertThat(value(number)).isEqualTo(3);
    }

    @Test
    void clientThatAddsAllTheTimeDoesNotKeepOthersOut() {
        DistributedAtomicLong busy = number("busy");
        DistributedAtomicLong other = number("other");
        AtomicBoolean isOver = new AtomicBoolean();
        // While one addition is committed, the others wait, so that the next commit follows at once.
        List<CompletableFuture<Long>> ends =
                Stream.generate(() -> addUntil(isOver, busy)).limit(2).toList();

        await(other.addAndGetAsync(1_000_000));
        await(other.updateAndGetAsync(sum -> sum + 1_000_000));

        isOver.set(true);
        ends.forEach(this::await);
        assertThat(value(busy) / 1_000_000).isEqualTo(2);
    }

    private static CompletableFuture<Long> addUntil(AtomicBoolean isOver, DistributedAtomicLong number) {
        return number.addAndGetAsync(1)
                .thenCompose(sum -> isOver.get() ? CompletableFuture.completedFuture(sum) : addUntil(isOver, number));
    }

    @Test
    void additionsContinueInTheNextSession() {
        fixture().require(FaultKind.EXPIRE);
        Quorate client = open("a");
        DistributedAtomicLong number = client.atomicLong(NAME);
        await(number.addAndGetAsync(1));

        fixture().expire(session(client));

        // The client may not know yet that its session has expired, and then cannot know either whether the addition
        // counts.
        long counted;
        try {
            counted = await(number.addAndGetAsync(1));
        } catch (OutcomeUnknownException e) {
            counted = value(number);
        }
        assertThat(await(number.addAndGetAsync(1))).isEqualTo(counted + 1);
        assertThat(value(number)).isEqualTo(counted + 1);
    }

    @Test
    void additionsSurviveTheDeathOfTheServicesLeader() {
        fixture().require(FaultKind.KILL_LEADER);
        DistributedAtomicLong number = number("a");
        await(number.addAndGetAsync(1));

        CompletableFuture<Long> under = number.addAndGetAsync(1);
        fixture().killLeader();
        CompletableFuture<Long> after = number.addAndGetAsync(1);

        assertThat(await(under)).isEqualTo(2);
        assertThat(await(after)).isEqualTo(3);
    }

    @Test
    void deletedCounterRestarts() {
        fixture().require(FaultKind.DELETE_RAW);
        DistributedAtomicLong number = number("a");
        await(number.addAndGetAsync(5));
        await(number.addAndGetAsync(5));

        fixture().deleteRaw(NUMBER);

        assertThat(await(number.addAndGetAsync(1))).isEqualTo(1);
        assertThat(await(number.addAndGetAsync(1))).isEqualTo(2);
    }

    @Test
    void foreignDataIsNotCountedOn() {
        Quorate client = open("a");
        DistributedAtomicLong number = client.atomicLong(NAME);
        await(session(client)
                .commit(Commit.builder().create(NUMBER, Bytes.utf8("many")).build()));

        Versioned<Long> foreign = await(number.getVersionedAsync());
        assertThatThrownBy(foreign::value)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(NUMBER.toString())
                .hasMessageContaining("compareAndSet");
        assertThatThrownBy(() -> await(number.getAsync())).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> await(number.addAndGetAsync(1))).isInstanceOf(IllegalStateException.class);
        assertThat(await(number.compareAndSetAsync(foreign, 7L))).isTrue();
        assertThat(await(number.addAndGetAsync(1))).isEqualTo(8);
    }

    // ---- values

    @Test
    void compareAndSetDetectsRecreatedValue() {
        Quorate client = open("a");
        AtomicValue<String> value = text(client);
        await(value.updateAndGetAsync(before -> "blue"));
        Versioned<String> old = await(value.getVersionedAsync());
        await(session(client).commit(Commit.builder().delete(VALUE).build()));
        await(value.updateAndGetAsync(before -> "blue"));

        assertThat(await(value.compareAndSetAsync(old, "red"))).isFalse();

        Versioned<String> now = await(value.getVersionedAsync());
        assertThat(now.value()).isEqualTo("blue");
        assertThat(now.revision()).isGreaterThan(old.revision());
        assertThat(await(value.compareAndSetAsync(now, "red"))).isTrue();
        assertThat(await(value.getAsync())).isEqualTo("red");
    }

    @Test
    void oneClientSetsTheFirstValue() {
        AtomicValue<String> a = text(open("a"));
        AtomicValue<String> b = text(open("b"));
        Versioned<String> nothing = await(a.getVersionedAsync());
        assertThat(nothing.value()).isEqualTo("none");
        assertThat(nothing.revision()).isZero();

        List<CompletableFuture<Boolean>> both =
                List.of(a.compareAndSetAsync(nothing, "of a"), b.compareAndSetAsync(nothing, "of b"));

        boolean isOfA = await(both.get(0));
        assertThat(await(both.get(1))).isEqualTo(!isOfA);
        assertThat(await(a.getAsync())).isEqualTo(isOfA ? "of a" : "of b");
    }

    @Test
    void everyUpdateOfEveryClientCounts() {
        List<CompletableFuture<String>> updates = new ArrayList<>();
        for (String owner : List.of("a", "b", "c")) {
            AtomicValue<String> value = text(open(owner));
            for (int i = 0; i < 4; i++) {
                updates.add(value.updateAndGetAsync(before -> before + owner));
            }
        }

        updates.forEach(this::await);

        assertThat(await(text(clients().get(0)).getAsync()))
                .hasSize("none".length() + 12)
                .startsWith("none")
                .matches("[^a]*(a[^a]*){4}")
                .matches("[^c]*(c[^c]*){4}");
    }

    @Test
    @SuppressWarnings("NullAway") // The function breaks its contract.
    void updateThatThrowsOrReturnsNullChangesNothing() {
        AtomicValue<String> value = text(open("a"));

        assertThatThrownBy(() -> await(value.updateAndGetAsync(before -> {
                    throw new UnsupportedOperationException("a user's function fails");
                })))
                .isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(() -> await(value.updateAndGetAsync(before -> null)))
                .hasMessageContaining("must not be null");

        assertThat(await(value.getVersionedAsync()).revision()).isZero();
    }

    @Test
    void valueOfAnotherReleaseIsNotOverwritten() {
        AtomicValue<String> newer = text(open("new"));
        AtomicValue<Integer> older = open("old")
                .atomicValue(NAME, ValueCodec.of(n -> Bytes.utf8(n.toString()), ValueContract::parsedOrChecked), 0);
        Watcher<Versioned<Integer>> watcher = older.watch();
        await(newer.updateAndGetAsync(before -> "seven"));

        assertThatThrownBy(() -> await(older.updateAndGetAsync(before -> before + 1)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("another release");
        assertThatThrownBy(await(watcher.awaitAsync(now -> now.revision() > 0))::value)
                .isInstanceOf(IllegalStateException.class);
        assertThat(await(newer.getAsync())).isEqualTo("seven");

        await(newer.updateAndGetAsync(before -> "7"));
        long revision = await(newer.getVersionedAsync()).revision();
        assertThat(await(watcher.awaitAsync(now -> now.revision() == revision)).value())
                .isEqualTo(7);
        assertThat(await(older.updateAndGetAsync(before -> before + 1))).isEqualTo(8);
    }

    /** Throws a checked exception for other text than digits, as a codec in Kotlin may. */
    @SuppressWarnings("unchecked")
    private static <E extends Exception> Integer parsedOrChecked(Bytes bytes) throws E {
        if (!bytes.utf8().matches("[0-9]+")) {
            throw (E) new IOException("no number");
        }
        return Integer.valueOf(bytes.utf8());
    }

    @Tag("real-time")
    @Test
    void hangingUpdateDoesNotKeepOthersOut() {
        assumeRealTime();
        DistributedAtomicLong number = number("a");
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        CompletableFuture<Long> doubled = number.updateAndGetAsync(before -> {
            hangs.complete(null);
            mayReturn.join();
            return 2 * before;
        });
        await(hangs);
        try {
            assertThat(await(number.addAndGetAsync(1))).isOne();
            assertThat(await(number("b").addAndGetAsync(2))).isEqualTo(3);
        } finally {
            mayReturn.complete(null);
        }

        assertThat(await(doubled)).isEqualTo(6);
    }

    @Test
    void watcherReadsExistingValue() {
        AtomicValue<String> value = text(open("a"));
        await(value.updateAndGetAsync(before -> "blue"));

        try (Watcher<Versioned<String>> watcher = text(open("b")).watch()) {
            assertThat(await(watcher.awaitAsync(now -> true)).value()).isEqualTo("blue");
            await(value.updateAndGetAsync(before -> "red"));
            Versioned<String> red = await(watcher.awaitAsync(now -> now.value().equals("red")));
            assertThat(await(value.compareAndSetAsync(red, "green"))).isTrue();
        }
    }

    @Test
    void blockingCallsReturnWhatTheOthersDo() throws InterruptedException {
        DistributedAtomicLong number = number("a");

        assertThat(number.addAndGet(3)).isEqualTo(3);
        assertThat(number.updateAndGet(before -> 2 * before)).isEqualTo(6);
        Versioned<Long> six = number.getVersioned();
        assertThat(number.get()).isEqualTo(6);
        assertThat(six.value()).isEqualTo(6);
        assertThat(number.compareAndSet(six, 5L)).isTrue();
        assertThat(number.compareAndSet(six, 4L)).isFalse();
        assertThat(number.addAndGet(-5)).isZero();
        assertThatThrownBy(() -> number.updateAndGet(before -> Math.subtractExact(before, Long.MIN_VALUE)))
                .isInstanceOf(ArithmeticException.class);
    }

    // ---- short forms

    private DistributedAtomicLong number(String owner) {
        return open(owner).atomicLong(NAME);
    }

    private static AtomicValue<String> text(Quorate client) {
        return client.atomicValue(NAME, ValueCodec.text(), "none");
    }

    /** Makes calls on the event loop, which delivers no result meanwhile. */
    private <T> T beforeAnyResult(Quorate client, Supplier<T> calls) {
        CompletableFuture<T> made = new CompletableFuture<>();
        session(client).eventLoop().execute(() -> made.complete(calls.get()));
        return await(made);
    }

    private long value(DistributedAtomicLong number) {
        return await(number.getAsync());
    }
}
