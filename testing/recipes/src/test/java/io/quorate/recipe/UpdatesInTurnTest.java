package io.quorate.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.testing.AlteredBackend;
import io.quorate.value.AtomicValue;
import io.quorate.value.DistributedAtomicLong;
import io.quorate.value.ValueCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The updates of one name in one client take turns, and no update keeps the others waiting for long. */
final class UpdatesInTurnTest extends ModelClients {

    private static final String NAME = "shop";

    private final AtomicInteger attempts = new AtomicInteger();

    /** The functions of {@link #stalledUpdate} that have not run yet. */
    private final List<Runnable> stalled = new ArrayList<>();

    @AfterEach
    void noQueueIsLeft() {
        settle();
        assertThat(clients())
                .allMatch(client -> UpdateTurns.of(client.context()).isIdle());
    }

    // ---- values and counters

    @Test
    void updatesThroughSeparateHandlesTakeOneAttemptEach() {
        Quorate client = open("a");

        var updates = times(300, i -> text(client).updateAndGetAsync(old -> counted("" + i)));

        updates.forEach(this::await);
        assertThat(attempts).hasValue(300);
        assertThat(await(text(client).getAsync())).isEqualTo("299");
    }

    @Test
    void additionsAndUpdatesOfACounterNeverConflict() throws InterruptedException {
        DistributedAtomicLong number = openAltered().atomicLong(NAME);
        await(number.getAsync());
        operations.clear();

        var changes = times(20, i -> i == 7 ? number.addAndGetAsync(1) : number.updateAndGetAsync(old -> old + 1));

        assertThat(number.updateAndGet(old -> old + 1)).isEqualTo(21);
        changes.forEach(this::await);
        assertThat(Collections.frequency(operations, "commit")).isEqualTo(21);
    }

    @Test
    void updateThatThrowsOrIsCancelledPassesItsTurnOn() {
        AtomicValue<String> value = text(open("a"));
        var first = value.updateAndGetAsync(old -> counted("first"));
        var throwing = value.updateAndGetAsync(old -> {
            throw refusal();
        });
        var waiting = value.updateAndGetAsync(old -> counted("waiting"));
        var last = value.updateAndGetAsync(old -> counted(old + "last"));

        waiting.cancel(false);
        first.cancel(false);
        settle();

        assertThat(throwing).isCompletedExceptionally();
        assertThat(last).isCompletedWithValue("last");
        assertThat(attempts).hasValue(1);
    }

    @Test
    void stalledFunctionsAreOvertakenAndThenTakeTurnsAgain() {
        Quorate client = open("a");
        var slow = times(100, i -> stalledUpdate(client));
        var quick = Update.run(client, KEY, found -> Update.put(Bytes.EMPTY, true));

        time().advance(Duration.ofSeconds(3));
        assertThat(quick).isCompleted();

        while (!stalled.isEmpty()) {
            List<Runnable> functions = List.copyOf(stalled);
            stalled.clear();
            functions.forEach(Runnable::run);
            settle();
        }
        assertThat(slow).allMatch(CompletableFuture::isDone);
        assertThat(attempts).hasValue(200);
    }

    @Test
    void functionThatChangesItsOwnCounterDoesNotWait() throws InterruptedException {
        DistributedAtomicLong number = open("a").atomicLong(NAME);
        long begun = time().ticker().nanos();

        long result = number.updateAndGet(old -> {
            try {
                if (old == 0) {
                    number.addAndGet(1);
                    number.updateAndGet(inner -> inner + 1);
                }
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
            return 10 * old;
        });

        assertThat(result).isEqualTo(20);
        assertThat(Duration.ofNanos(time().ticker().nanos() - begun)).isLessThan(Duration.ofMillis(500));
    }

    @Test
    void callerThatGivesUpWaitingChangesNothing() {
        AtomicValue<String> value = text(openAltered());
        await(value.getAsync());
        altered.put("commit", call -> CompletableFuture::new);
        var unanswered = value.updateAndGetAsync(old -> "unanswered");

        assertThatThrownBy(() -> value.updateAndGet(old -> counted("late")))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining("earlier updates of this client");
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> value.updateAndGet(old -> counted("interrupted")))
                .isInstanceOf(InterruptedException.class);

        unanswered.cancel(false);
        settle();
        assertThat(attempts).hasValue(0);
    }

    @Test
    void slowBackendLetsNoUpdateOvertake() {
        Quorate client = open("a");
        fixture().pause(session(client), Duration.ofSeconds(3));

        times(100, i -> text(client).updateAndGetAsync(old -> counted("" + i))).forEach(this::await);

        assertThat(attempts).hasValue(100);
    }

    @Test
    void longQueueThatIsRefusedAtOnceNeedsNoDeepStack() {
        AtomicValue<String> value = text(openAltered());
        await(value.getAsync());
        var updates = times(10_000, i -> value.updateAndGetAsync(old -> "a"));

        refuse("get");
        settle();

        assertThat(updates).allMatch(CompletableFuture::isDone);
    }

    @Test
    void queueSharesOneFailedAttemptToOpenASession() {
        AtomicInteger opens = new AtomicInteger();
        Backend opensOnce = AlteredBackend.intercepting(
                fixture().backend(),
                (target, method, arguments, call) ->
                        method.equals("open") && opens.incrementAndGet() > 1 ? refusedLater() : call.get());
        Quorate client = open(opensOnce, options("a"));
        AtomicValue<String> value = text(client);
        Session session = session(client);
        var updates = times(500, i -> value.updateAndGetAsync(old -> "a"));

        fixture().expire(session);

        assertThatThrownBy(() -> await(updates.get(499))).isInstanceOf(BackendUnavailableException.class);
        assertThat(opens).hasValueBetween(2, 3);
    }

    @Test
    void closeFailsTheUpdatesBehindAStalledFunction() {
        Quorate client = open("a");
        var first = stalledUpdate(client);
        var second = stalledUpdate(client);
        settle();

        client.close();

        assertThatThrownBy(() -> await(second)).isInstanceOf(SessionClosedException.class);
        first.cancel(false);
    }

    @Test
    void callerWithLittleTimeLeftLetsOthersPass() {
        Quorate client = open("a");
        UpdateTurns turns = UpdateTurns.of(client.context());
        UpdateTurns.Turn holder = turns.take(KEY);
        UpdateTurns.Turn late = turns.take(KEY);
        late.endsWithin(() -> Duration.ofMillis(100));
        UpdateTurns.Turn fresh = turns.take(KEY);
        fresh.endsWithin(() -> Duration.ofSeconds(2));

        holder.close();
        await(fresh.granted());
        assertThat(late.granted()).isNotDone();

        fresh.close();
        await(late.granted());
        late.close();
    }

    // ---- configurations

    @Test
    void publishesThroughSeparateHandlesAllSucceed() {
        Quorate client = openAltered();
        await(client.configPublisher(NAME).publishAsync(key(0)));
        operations.clear();

        var publishes = times(150, i -> client.configPublisher(NAME).publishAsync(key(i + 1)));

        assertThat(publishes.stream().map(this::await).map(Publication::revision))
                .isSorted();
        assertThat(Collections.frequency(operations, "snapshot")).isEqualTo(150);
    }

    @Test
    void publishesWaitForASilentInstanceTogether() {
        ConfigPublisher publisher = publisherWithSilentInstance();

        var publishes = times(120, i -> publisher.publishAsync(key(i)));
        time().advance(Duration.ofSeconds(20));

        assertThat(publishes).allMatch(publish -> publish.isDone() && !publish.isCompletedExceptionally());
    }

    @Test
    void forcedPublishOvertakesALongCheck() throws InterruptedException {
        ConfigPublisher publisher = publisherWithSilentInstance();
        var checked = publisher.publishAsync(key(1).checkWithin(Duration.ofHours(1)));

        assertThat(publisher.publish(key(2).force()).revision()).isEqualTo(2);

        assertThat(checked.cancel(false)).isTrue();
    }

    @Test
    void forcedPublishAndRollbackDoNotWaitForAQueueOfChecks() throws InterruptedException {
        ConfigPublisher publisher = publisherWithSilentInstance();
        Duration tooShortToBeOvertaken = Duration.ofMillis(900);
        var checked = times(30, i -> publisher.publishAsync(key(i).checkWithin(tooShortToBeOvertaken)));

        publisher.publish(key(100).force());
        publisher.publish(ConfigUpdate.rollbackTo(1).checkWithin(tooShortToBeOvertaken));

        assertThat(checked.get(5)).isNotDone();
        checked.forEach(this::await);
    }

    @Test
    void blockingPublishWithLittleTimeLeftWastesNoTurn() {
        ConfigPublisher publisher = publisherWithSilentInstance();
        ConfigUpdate update = key(1).checkWithin(Duration.ofMillis(900));
        var earlier = times(11, i -> publisher.publishAsync(update));
        List<CompletableFuture<Publication>> later = new ArrayList<>();
        time().after(Duration.ofSeconds(1), () -> later.add(publisher.publishAsync(update)));

        // Its turn would come after about 10 of its 10.9 seconds.
        assertThatThrownBy(() -> publisher.publish(update)).hasMessageContaining("earlier changes of this client");

        earlier.forEach(this::await);
        assertThat(await(later.get(0)).revision()).isEqualTo(13);
    }

    // ---- short forms

    private CompletableFuture<Session> refusedLater() {
        CompletableFuture<Session> opening = new CompletableFuture<>();
        time().after(Duration.ofSeconds(1), () -> opening.completeExceptionally(refusal()));
        return opening;
    }

    private ConfigPublisher publisherWithSilentInstance() {
        ConfigPublisher publisher = open("a").configPublisher(NAME);
        await(publisher.publishAsync(key(-1)));
        ConfigWatcher.builder(NAME, ConfigCodec.raw()).start(open("answering"));
        Quorate instance = open("silent", MINUTE);
        ConfigWatcher.builder(NAME, ConfigCodec.raw()).start(instance);
        time().advance(Duration.ofSeconds(1));
        fixture().pause(session(instance), Duration.ofSeconds(30));
        return publisher;
    }

    private CompletableFuture<Boolean> stalledUpdate(Quorate client) {
        Executor later = stalled::add;
        return Update.run(client, KEY, later, found -> Update.put(Bytes.utf8(counted("slow")), true));
    }

    private String counted(String result) {
        attempts.incrementAndGet();
        return result;
    }

    private static ConfigUpdate key(int number) {
        return ConfigUpdate.create().set("key", "" + number);
    }

    private static AtomicValue<String> text(Quorate client) {
        return client.atomicValue(NAME, ValueCodec.text(), "");
    }

    private static <T> List<CompletableFuture<T>> times(int count, IntFunction<CompletableFuture<T>> call) {
        return IntStream.range(0, count).mapToObj(call).toList();
    }
}
