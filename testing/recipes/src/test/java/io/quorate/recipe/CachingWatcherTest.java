package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import io.quorate.testing.AlteredBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class CachingWatcherTest extends ModelClients {

    /** The value of {@link #KEY}, or an empty text. */
    private static final class Text implements Projection<String> {
        private final Projection<SortedMap<Key, Entry>> entries = Projection.entries();
        private String last = "";

        @Override
        public String empty() {
            return "";
        }

        @Override
        public String apply(WatchBatch batch) {
            String text = Optional.ofNullable(entries.apply(batch).get(KEY))
                    .map(Entry::value)
                    .map(value -> value.utf8())
                    .orElse("");
            last = text.equals(last) ? last : text;
            return last;
        }
    }

    private static CachingWatcher<String> watch(Quorate client) {
        return (CachingWatcher<String>) CachingWatcher.start(client, "text", "a", KEY, new Text());
    }

    @Test
    void watcherIsJoiningUntilItsFirstState() throws InterruptedException {
        Quorate client = open("a");
        put(client, "one");
        CachingWatcher<String> watcher = watch(client);

        assertThat(watcher.state()).isEqualTo(RecipeState.JOINING);
        assertThat(watcher.age()).isPositive();
        assertThatThrownBy(watcher::current)
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("has not answered");

        assertThat(watcher.await(MINUTE)).isEqualTo("one");
        assertThat(watcher.state()).isEqualTo(RecipeState.ACTIVE);
        assertThat(watcher.age()).isZero();
    }

    @Test
    void listenerReceivesEachChangeWithTheStateBefore() {
        Quorate client = open("a");
        put(client, "one");
        List<Watcher.Change<String>> changes = new ArrayList<>();
        watch(client).onChange(changes::add);
        settle();

        for (String value : List.of("one", "two")) {
            put(client, value);
            settle();
        }

        assertThat(changes).containsExactly(new Watcher.Change<>("", "one"), new Watcher.Change<>("one", "two"));
    }

    @Test
    void ageCountsFromTheLossOfTheConnection() throws InterruptedException {
        Quorate client = open("a");
        Session session = session(client);
        CachingWatcher<String> watcher = watch(client);
        watcher.await(MINUTE);

        fixture().cut(session);
        eventually(() -> !watcher.isConnected(), "the watcher knows of the cut");
        time().advance(Duration.ofMillis(300));
        assertThat(watcher.age()).isEqualTo(Duration.ofMillis(300));

        fixture().restore(session);
        eventually(watcher::isConnected, "the watcher is up to date");
    }

    @Test
    void watcherContinuesOnTheNextSession() throws InterruptedException {
        Quorate client = openAltered();
        CachingWatcher<String> watcher = watch(client);
        watcher.await(MINUTE);

        // The new session reads first, so that it cannot show an older state.
        refuse("get");
        fixture().expire(await(client.context().session()));
        put(open("b"), "later");
        eventually(() -> watcher.lastFailure().isPresent(), "the read was refused");
        assertThat(watcher.current()).isEmpty();
        altered.clear();

        assertThat(watcher.await("later"::equals, MINUTE)).isEqualTo("later");
    }

    @Test
    void startWithLatestReadsBeforeItWatches() throws InterruptedException {
        CachingWatcher.startWithLatest(openAltered(), "text", "a", KEY, new Text())
                .await(MINUTE);

        assertThat(operations).containsSubsequence("get", "watch(SUBTREE)");
    }

    @Test
    void startCostsOneReadAndOneWatch() throws InterruptedException {
        Quorate client = openAltered();
        settle();
        operations.clear();

        watch(client).await(MINUTE);

        assertThat(operations)
                .filteredOn(name -> name.matches("get|list|snapshot|commit|watch.*"))
                .containsExactly("get", "watch(SUBTREE)");
    }

    @Test
    void watcherStartsAlthoughItsReadIsRefused() throws InterruptedException {
        Quorate client = openAltered();
        put(client, "first");
        refuse("get");

        assertThat(watch(client).await(MINUTE)).isEqualTo("first");
    }

    @Test
    void watcherRepeatsItsReadAfterAnOverload() throws InterruptedException {
        Quorate client = openAltered();
        altered.put(
                "get",
                call -> () -> CompletableFuture.failedFuture(new BackendUnavailableException(
                        BackendUnavailableException.Reason.OVERLOADED, "too busy", null)));
        CachingWatcher<String> watcher = watch(client);
        settle();
        assertThatThrownBy(watcher::current).hasMessageContaining("too busy");

        altered.clear();

        assertThat(watcher.await(MINUTE)).isEmpty();
    }

    @Test
    void refusalIsReportedUntilTheWatchWorks() throws InterruptedException {
        refuseAtOnce("watch(SUBTREE)");
        CachingWatcher<String> watcher = watch(openAltered());
        settle();

        assertThatThrownBy(watcher::current)
                .hasMessageContaining("refused by the test")
                .hasCause(watcher.lastFailure().orElseThrow());

        altered.clear();
        watcher.await(MINUTE);
        assertThat(watcher.lastFailure()).isEmpty();
    }

    @Test
    void timeoutCoversAllRoundsOfAWait() {
        Quorate client = open("a");
        CachingWatcher<String> watcher = watch(client);
        time().after(MINUTE.dividedBy(2), () -> {
            client.commitAsync(Commit.builder().create(KEY, Bytes.utf8("other")).build());
        });
        long begun = time().ticker().nanos();

        assertThatThrownBy(() -> watcher.await("never"::equals, MINUTE))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining("no state has met the condition");
        assertThat(time().ticker().nanos() - begun).isEqualTo(MINUTE.toNanos());
    }

    @Test
    void waitTimesOutWhileStatesOutrunTheCondition() {
        Quorate client = open("a");
        CachingWatcher<String> watcher = watch(client);
        AtomicInteger rounds = new AtomicInteger();
        Predicate<String> slow = state -> {
            put(client, "round " + rounds.incrementAndGet());
            time().advance(MINUTE);
            return rounds.get() == 10;
        };

        assertThatThrownBy(() -> watcher.await(slow, MINUTE)).isInstanceOf(TimeoutExceededException.class);
    }

    @Test
    void awaitAsyncEndsWithItsStateOrItsCondition() {
        Quorate client = open("a");
        CachingWatcher<String> watcher = watch(client);
        List<String> tested = new ArrayList<>();
        CompletableFuture<String> one = watcher.awaitAsync(state -> tested.add(state) && state.equals("one"));
        CompletableFuture<String> throwing = watcher.awaitAsync(state -> Integer.parseInt(state) > 0);
        settle();

        put(client, "one");
        assertThat(await(one)).isEqualTo("one");
        put(client, "two");
        settle();

        assertThat(tested).containsExactly("", "one");
        assertThatThrownBy(() -> await(throwing)).isInstanceOf(NumberFormatException.class);
    }

    @Test
    void closeEndsAllWaitsAndKeepsTheState() {
        Quorate client = open("a");
        put(client, "one");
        CachingWatcher<String> watcher = watch(client);
        CompletableFuture<String> waiting = watcher.awaitAsync("never"::equals);
        time().after(Duration.ofSeconds(1), watcher::close);

        assertThatIllegalStateException().isThrownBy(() -> watcher.await("never"::equals, MINUTE));
        assertThatIllegalStateException().isThrownBy(() -> await(waiting));
        assertThatIllegalStateException().isThrownBy(() -> await(watcher.awaitAsync("one"::equals)));
        put(client, "two");
        settle();
        assertThat(watcher.current()).isEqualTo("one");
        assertThat(watcher.isConnected()).isFalse();
        assertThat(recipeWatches()).isZero();
    }

    @Test
    void watcherClosesWithItsBackendAndSaysWhy() {
        CachingWatcher<String> watcher = watch(open("a"));
        settle();

        fixture().backend().close();

        eventually(() -> watcher.state() == RecipeState.CLOSED, "the watcher is closed");
        assertThat(watcher.lastFailure()).containsInstanceOf(SessionClosedException.class);
    }

    @Test
    void stateFromElsewhereCountsOnlyBeforeTheFirst() {
        Quorate client = open("a");
        put(client, "backend");
        List<String> adopted = new ArrayList<>();
        CachingWatcher<String> watcher = new CachingWatcher<>(client, "text", "a", KEY, new Text()) {
            @Override
            protected void adopt(String state) {
                adopted.add(state);
            }
        };

        watcher.beginWith("file");
        assertThat(watcher.current()).isEqualTo("file");
        watcher.begin();
        settle();
        watcher.beginWith("late file");

        assertThat(watcher.current()).isEqualTo("backend");
        assertThat(adopted).containsExactly("file", "backend");
    }

    @Test
    void watcherThatIsClosedBeforeItsSessionNeverWatches() {
        CachingWatcher<String> watcher = watch(openLazily("a"));

        watcher.close();
        settle();

        assertThatThrownBy(watcher::current).hasMessageContaining("its watcher is closed");
        assertThat(recipeWatches()).isZero();
    }

    @Test
    void watchThatTheBackendEndsIsOpenedAgainAfterAShortPause() {
        List<Runnable> endings = new ArrayList<>();
        Backend backend = AlteredBackend.intercepting(fixture().backend(), (target, method, arguments, call) -> {
            Object result = call.get();
            if (method.equals("watch")
                    && result instanceof Watch opened
                    && arguments.get(2) instanceof WatchListener listener) {
                endings.add(() -> {
                    opened.close();
                    listener.onEnd(refusal());
                });
            }
            return result;
        });
        CachingWatcher<String> watcher = watch(open(backend, options("a")));
        settle();

        for (int i = 0; i < 4; i++) {
            endings.get(i).run();
            settle();
            assertThat(watcher.lastFailure()).isPresent();
            assertThat(watcher.isConnected()).isFalse();
            assertThat(watcher.age()).isPositive();
            time().advance(Duration.ofMillis(100));
            assertThat(watcher.isConnected())
                    .as("each success resets the pause")
                    .isTrue();
        }
    }
}
