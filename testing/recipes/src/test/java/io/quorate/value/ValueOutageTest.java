package io.quorate.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.BackendUnavailableException;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.SessionExpiredException;
import io.quorate.TimeoutExceededException;
import io.quorate.TooLargeException;
import io.quorate.spi.Backend;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Numbers and id generators on a backend that is slow or refuses requests, in virtual time. */
final class ValueOutageTest extends RecipeContract {

    private static final String NAME = "orders";
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** The reads and commits of the client. */
    private final List<String> requests = new ArrayList<>();

    /** The failures of the next commits. */
    private final Deque<RuntimeException> refusals = new ArrayDeque<>();

    /** While this future is not done, commits wait for it before they are sent. */
    private CompletableFuture<Boolean> commitsAllowed = CompletableFuture.completedFuture(true);

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(1));
    }

    // ---- numbers

    @Test
    void additionReadsFirstOnlyWhileOthersAddToo() {
        DistributedAtomicLong number = client().atomicLong(NAME);
        DistributedAtomicLong other = open("other").atomicLong(NAME);
        await(other.addAndGetAsync(1));
        assertThat(requestsOfAddition(number)).containsExactly("get SYNCED", "commit");
        assertThat(requestsOfAddition(number)).containsExactly("commit");

        await(other.addAndGetAsync(1));
        assertThat(requestsOfAddition(number)).containsExactly("commit", "get SYNCED", "commit");
        assertThat(requestsOfAddition(number)).containsExactly("get SYNCED", "commit");
        assertThat(requestsOfAddition(number)).containsExactly("commit");
        assertOtherThreadCanAdd(number);
    }

    @Test
    void additionIsRepeatedOnlyIfItCannotCountTwice() {
        Quorate client = client();
        DistributedAtomicLong number = client.atomicLong(NAME);

        refusals.add(new SessionExpiredException(session(client).id()));
        assertThat(await(number.addAndGetAsync(1))).isOne();
        refusals.add(new OutcomeUnknownException("the reply was lost", null));
        assertThatThrownBy(() -> await(number.addAndGetAsync(1))).isInstanceOf(OutcomeUnknownException.class);

        assertThat(await(number.getAsync())).isOne();
    }

    @Test
    void timeoutSaysWhetherAChangeMayCount() {
        DistributedAtomicLong number = client().atomicLong(NAME);
        commitsAllowed = new CompletableFuture<>();

        assertThatThrownBy(() -> number.addAndGet(1))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("adding 1 to atomic long 'orders'");
        assertThatThrownBy(() -> number.updateAndGet(before -> 10L)).isInstanceOf(OutcomeUnknownException.class);
        CompletableFuture<Long> sent = number.addAndGetAsync(100);
        time().advance(TIMEOUT);
        assertThatThrownBy(() -> number.addAndGet(1_000)).isInstanceOf(TimeoutExceededException.class);

        commitsAllowed.complete(true);
        assertThat(await(sent)).isEqualTo(100);
        assertThat(await(number.getAsync())).isEqualTo(100);
        assertOtherThreadCanAdd(number);
    }

    @Test
    void updateThatRunsOutOfTimeChangesNothingAndSaysWhy() throws InterruptedException {
        Quorate client = open("a", options -> options.operationTimeout(TIMEOUT));
        DistributedAtomicLong number = client.atomicLong(NAME);
        time().advance(TIMEOUT.multipliedBy(2));
        assertThat(number.updateAndGet(before -> 1L)).isOne();

        assertThatThrownBy(() -> number.updateAndGet(before -> {
                    time().advance(TIMEOUT);
                    return 2L;
                }))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining("the function took too long");
        fixture().pause(session(client), TIMEOUT.plusMillis(100));
        assertThatThrownBy(() -> number.updateAndGet(before -> 3L))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining("the backend did not answer");

        assertThat(number.get()).isOne();
    }

    // ---- ids

    @Test
    void reservedIdsOutlastAnOutage() throws InterruptedException {
        IdGenerator generator = client().idGenerator(NAME);
        long first = generator.next();
        time().advance(TIMEOUT);
        commitsAllowed = new CompletableFuture<>();

        assertThat(first).isPositive();
        assertThat(generator.nextAsync()).isCompletedWithValue(first + 1);
        assertThat(generator.next()).isEqualTo(first + 2);
        assertThat(idsInStock(generator)).isEqualTo(2 * IdGenerator.BLOCK_SIZE - 3);
        assertThatThrownBy(generator::next)
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("id generator 'orders' has no reserved id left");

        commitsAllowed.complete(true);
        assertThat(generator.next() % IdGenerator.BLOCK_SIZE)
                .as("callers that gave up use no id")
                .isZero();
    }

    @Test
    void generatorWhoseCallersWaitedReservesUpToFourBlocks() throws InterruptedException {
        IdGenerator generator = client().idGenerator(NAME);
        List<Integer> blocksAhead = new ArrayList<>();

        for (int outage = 0; outage < 4; outage++) {
            commitsAllowed.complete(true);
            generator.next();
            time().advance(TIMEOUT);
            commitsAllowed = new CompletableFuture<>();
            blocksAhead.add(idsInStock(generator) / IdGenerator.BLOCK_SIZE);
        }

        commitsAllowed.complete(true);
        assertThat(blocksAhead).containsExactly(1, 2, 4, 4);
    }

    @Test
    void refusedReservationFailsOnlyTheCallersThatWait() throws InterruptedException {
        IdGenerator generator = client().idGenerator(NAME);
        refusals.add(new TooLargeException("entries", 1, 2));
        assertThatThrownBy(generator::next).isInstanceOf(TooLargeException.class);

        long id = generator.next();

        assertThat(onOtherThread(generator::nextAsync)).isCompletedWithValue(id + 1);
    }

    @Test
    void nextRefusesInterruptedThreadsAndTheEventLoop() throws InterruptedException {
        Quorate client = client();
        IdGenerator generator = client.idGenerator(NAME);
        generator.next();

        Thread.currentThread().interrupt();
        assertThatThrownBy(generator::next).isInstanceOf(InterruptedException.class);
        assertThat(await(CompletableFuture.supplyAsync(
                        () -> catchThrowable(generator::next), session(client).eventLoop())))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void handlesAndStatesNameTheirValue() throws InterruptedException {
        Quorate client = client();
        IdGenerator generator = client.idGenerator(NAME);
        DistributedAtomicLong number = client.atomicLong(NAME);

        assertThat(List.of(generator.name(), number.name())).containsOnly(NAME);
        assertThat(generator).hasToString("id generator 'orders'");
        assertThat(number.getVersioned()).hasToString("atomic long 'orders' at revision 0");
    }

    // ---- short forms

    /** Opens the client whose requests the fields of this test record and alter. */
    private Quorate client() {
        Backend backend = AlteredBackend.intercepting(fixture().backend(), (target, method, arguments, call) -> {
            if (method.equals("get")) {
                requests.add("get " + arguments.get(1));
            }
            if (!method.equals("commit")) {
                return call.get();
            }
            requests.add(method);
            return refusals.isEmpty()
                    ? commitsAllowed.thenCompose(allowed -> (CompletableFuture<?>) call.get())
                    : CompletableFuture.failedFuture(refusals.remove());
        });
        return open(backend, options("a").operationTimeout(TIMEOUT));
    }

    private List<String> requestsOfAddition(DistributedAtomicLong number) {
        requests.clear();
        await(number.addAndGetAsync(1));
        return List.copyOf(requests);
    }

    /** Takes all ids that need no backend, and returns their number. */
    private static int idsInStock(IdGenerator generator) {
        int count = 0;
        while (!generator.nextAsync().cancel(false)) {
            count++;
        }
        return count;
    }

    /** Another thread must not enter the virtual world, so its addition follows one that is under way. */
    private void assertOtherThreadCanAdd(DistributedAtomicLong number) {
        CompletableFuture<Long> first = number.addAndGetAsync(1);
        CompletableFuture<Long> second = onOtherThread(() -> number.addAndGetAsync(1));
        assertThat(await(second)).isEqualTo(await(first) + 1);
    }

    private static CompletableFuture<Long> onOtherThread(Supplier<CompletableFuture<Long>> call) {
        return CompletableFuture.supplyAsync(call)
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    }

    private VirtualTime time() {
        return fixture().virtualTime().orElseThrow();
    }
}
