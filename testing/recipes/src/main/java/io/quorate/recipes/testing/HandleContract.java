package io.quorate.recipes.testing;

import static io.quorate.recipes.testing.HandleTable.LONG;
import static io.quorate.recipes.testing.HandleTable.NAME;
import static io.quorate.recipes.testing.SampleCalls.signature;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Guard;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.barrier.RoundBrokenException;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.lease.Lease;
import io.quorate.queue.TaskQueue;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeHandle;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeState;
import io.quorate.recipes.testing.Handle.Action;
import io.quorate.recipes.testing.Handle.Listening;
import io.quorate.recipes.testing.Handle.Setup;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import io.quorate.value.AtomicValue;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The rules that all handles share: for closing, listeners, {@code null}, use after a close, and timed waits.
 *
 * <p>{@link HandleTable} has a row for each handle. The tests find its methods by reflection, and expect each of them
 * to begin work unless the row says otherwise.
 */
public abstract class HandleContract extends RecipeContract {

    private @Nullable Quorate other;

    static Stream<Handle<?>> all() {
        return HandleTable.rows();
    }

    static Stream<Handle<?>> closeable() {
        return all().filter(row -> AutoCloseable.class.isAssignableFrom(row.type) && row.type != Quorate.class);
    }

    static Stream<Handle<?>> watchers() {
        return all().filter(row -> Watcher.class.isAssignableFrom(row.type));
    }

    static Stream<Handle<?>> withListeners() {
        return all().filter(row -> !row.listenings.isEmpty());
    }

    static Stream<Handle<?>> withTimedWaits() {
        return all().filter(row -> !row.timedWaits.isEmpty());
    }

    @Test
    final void everyHandleHasARow() {
        Set<Class<?>> covered = all().<Class<?>>map(row -> row.type).collect(Collectors.toSet());

        assertThat(all().flatMap(row -> row.methods().stream())
                        .flatMap(method -> classesIn(method.getGenericReturnType()))
                        .filter(HandleContract::isHandle)
                        .distinct())
                .as("types that a handle returns: add a row to HandleTable")
                .allMatch(covered::contains);
    }

    private static Stream<Class<?>> classesIn(Type type) {
        if (type instanceof ParameterizedType generic) {
            return Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()))
                    .flatMap(HandleContract::classesIn);
        }
        return type instanceof Class<?> plain ? Stream.of(plain) : Stream.empty();
    }

    /** Leaves out values, the parts for authors of recipes and backends, and the tokens of single calls. */
    private static boolean isHandle(Class<?> type) {
        Set<Class<?>> others = Set.of(
                Quorate.Builder.class,
                RecipeContext.class,
                Guard.class,
                Projection.class,
                Backend.class,
                Session.class,
                Subscription.class,
                AtomicValue.Versioned.class,
                CircuitBreaker.Permission.class,
                ServiceBalancer.Pick.class);
        return type.getName().startsWith("io.quorate.")
                && (type.isInterface() || type.getSimpleName().endsWith("Builder"))
                && !others.contains(type);
    }

    @ParameterizedTest
    @MethodSource("all")
    final <T> void nullIsRejectedInTheCall(Handle<T> row) {
        Setup setup = setup(open("client"));
        SampleCalls calls = new SampleCalls(setup.client(), row.create.apply(setup));
        List<String> breaches = new ArrayList<>();

        for (Method method : row.methods()) {
            for (int i = 0; i < method.getParameterCount(); i++) {
                if (!method.getParameterTypes()[i].isPrimitive()) {
                    @Nullable Object[] arguments = calls.arguments(method);
                    arguments[i] = null;
                    Throwable thrown = catchThrowable(() -> calls.call(method, arguments));
                    if (!(thrown instanceof NullPointerException)) {
                        breaches.add(signature(method) + " with null at " + i + " throws " + thrown);
                    }
                }
            }
        }

        assertThat(breaches).as(row.toString()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("all")
    final <T> void closedClientRefusesWorkAndAllowsReads(Handle<T> row) throws InterruptedException {
        Setup setup = setup(open("client"));
        T handle = ready(row, setup);

        await(setup.client().closeAsync());

        assertClosed(handle);
        assertThat(breachesAfterClose(row, setup, handle, SessionClosedException.class))
                .as(row.toString())
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("closeable")
    final <T extends AutoCloseable> void closedHandleRefusesWorkAndAllowsReads(Handle<T> row) throws Exception {
        Setup setup = setup(open("client"));
        T handle = ready(row, setup);

        handle.close();
        if (row.methods().stream().anyMatch(method -> method.getName().equals("closeAsync"))) {
            assertThat((CompletableFuture<?>) row.type.getMethod("closeAsync").invoke(handle))
                    .as("other clients see the effect of closing %s when the call returns", row)
                    .isDone();
        }
        handle.close();

        assertClosed(handle);
        assertThat(breachesAfterClose(row, setup, handle, IllegalStateException.class))
                .as(row.toString())
                .isEmpty();
    }

    private void assertClosed(Object handle) {
        if (handle instanceof RecipeHandle recipe) {
            eventually(() -> recipe.state() == RecipeState.CLOSED, "the handle is closed");
            await(recipe.closeAsync());
        }
        if (handle instanceof Lease lease) {
            assertThat(lease.isHeld()).isFalse();
        }
    }

    private List<String> breachesAfterClose(
            Handle<?> row, Setup setup, Object handle, Class<? extends RuntimeException> usual) {
        SampleCalls calls = new SampleCalls(setup.client(), handle);
        List<String> breaches = new ArrayList<>();
        for (Method method : row.methods()) {
            boolean isFactoryOnClosedClient = setup.client().context().isClosed()
                    && List.of(method.getParameterTypes()).contains(RecipeHost.class);
            if (Modifier.isStatic(method.getModifiers()) && !isFactoryOnClosedClient) {
                continue;
            }
            Optional<Class<? extends RuntimeException>> expected = row.failureOf(method, usual);
            Throwable failure = failureOf(calls, method);
            if (!expected.map(type -> type.isInstance(failure)).orElse(failure == null)) {
                breaches.add(signature(method) + " should fail with "
                        + expected.map(Class::getSimpleName).orElse("nothing") + ", not " + failure);
            }
        }
        return breaches;
    }

    /** Returns what a method throws, or what its future fails with. */
    private @Nullable Throwable failureOf(SampleCalls calls, Method method) {
        Object result;
        try {
            result = calls.call(method, calls.arguments(method));
        } catch (Throwable e) {
            return method.getReturnType() == CompletableFuture.class
                    ? new AssertionError("a throw in the call: " + e)
                    : e;
        }
        return result instanceof CompletableFuture<?> future ? catchThrowable(() -> await(future)) : null;
    }

    @ParameterizedTest
    @MethodSource("withListeners")
    final <T> void closedSubscriptionDropsItsQueuedCallback(Handle<T> row) throws InterruptedException {
        for (Listening<T> listening : row.listenings) {
            Setup setup = setup(open("client"));
            T handle = ready(row, setup);
            ThreeListeners listeners =
                    new ThreeListeners(listener -> listening.register().apply(handle, listener));
            if (listening.reportsStateFirst()) {
                eventually(() -> listeners.lastWasCalled, "onChange reports the current state first");
            }

            listeners.isArmed = true;
            listening.trigger().on(handle, setup);

            eventually(() -> listeners.lastWasCalledAfterClose, "the event has passed all listeners");
            assertThat(listeners.secondWasCalledAfterClose).as(row.toString()).isFalse();
            await(setup.client().closeAsync());
        }
    }

    /**
     * Three listeners of the same event. The first closes the subscription of the second, whose call is queued then.
     */
    private static final class ThreeListeners {
        private final Subscription second;
        private volatile boolean isClosed;
        volatile boolean isArmed;
        volatile boolean secondWasCalledAfterClose;
        volatile boolean lastWasCalled;
        volatile boolean lastWasCalledAfterClose;

        ThreeListeners(Function<Runnable, Subscription> register) {
            var unusedFirst = register.apply(this::closeSecondIfArmed);
            second = register.apply(() -> secondWasCalledAfterClose = isClosed);
            var unusedLast = register.apply(() -> {
                lastWasCalled = true;
                lastWasCalledAfterClose = isClosed;
            });
        }

        private void closeSecondIfArmed() {
            if (isArmed) {
                second.close();
                isClosed = true;
            }
        }
    }

    @ParameterizedTest
    @MethodSource("watchers")
    final void everyListenerOfAWatcherIsInItsRow(Handle<?> row) {
        assertThat(row.methods())
                .filteredOn(method -> method.getReturnType() == Subscription.class)
                .as("methods of %s that register a listener: add each to its row in HandleTable", row)
                .hasSameSizeAs(row.listenings);
    }

    static Stream<Arguments> listenersOfWatchers() {
        return watchers()
                .flatMap(row -> IntStream.range(0, row.listenings.size()).mapToObj(i -> Arguments.of(row, i)));
    }

    @ParameterizedTest
    @MethodSource("listenersOfWatchers")
    final <T extends Watcher<?>> void closedWatcherDropsItsQueuedCallback(Handle<T> row, int index)
            throws InterruptedException {
        Listening<T> listening = row.listenings.get(index);
        Setup setup = setup(open("client"));
        T watcher = ready(row, setup);
        AtomicBoolean isArmed = new AtomicBoolean();
        AtomicBoolean isClosed = new AtomicBoolean();
        List<Boolean> closedAtCall = new CopyOnWriteArrayList<>();
        // The watcher closes while its first listener is busy, and the call of the second is queued.
        var unusedFirst = listening.register().apply(watcher, () -> {
            if (isArmed.get()) {
                watcher.close();
                isClosed.set(true);
            }
        });
        var unusedSecond = listening.register().apply(watcher, () -> closedAtCall.add(isClosed.get()));
        if (listening.reportsStateFirst()) {
            eventually(() -> !closedAtCall.isEmpty(), "onChange reports the current state first");
        }
        CompletableFuture<?> waiting = watcher.awaitAsync(state -> false);

        isArmed.set(true);
        listening.trigger().on(watcher, setup);

        // The close fails this future after the callbacks that were queued.
        assertThatThrownBy(() -> await(waiting)).hasMessageContaining("is closed");
        assertThat(closedAtCall).as(row.toString()).doesNotContain(true);
    }

    @ParameterizedTest
    @MethodSource("watchers")
    final <T extends Watcher<?>> void currentThrowsBeforeTheFirstState(Handle<T> row) {
        Subscription silent = () -> {};
        Backend withoutBatches = AlteredBackend.of(
                fixture().backend(), (operation, call) -> operation.startsWith("watch(") ? silent : call.get());

        T watcher = row.create.apply(setup(open(withoutBatches, options("client"))));

        assertThatThrownBy(watcher::current).isInstanceOf(BackendUnavailableException.class);
        assertThatThrownBy(() -> watcher.await(Duration.ZERO)).isInstanceOf(TimeoutExceededException.class);
        assertThat(watcher.isConnected()).isFalse();
    }

    @ParameterizedTest
    @MethodSource("withTimedWaits")
    final <T> void timedWaitThrowsWhenItsTimeIsOver(Handle<T> row) {
        Setup setup = setup(open("client"));
        T handle = row.create.apply(setup);

        for (Action<T> wait : row.timedWaits) {
            assertThatThrownBy(() -> wait.on(handle, setup))
                    .as(row.toString())
                    .isInstanceOf(TimeoutExceededException.class);
        }
    }

    @Test
    final void closeOfAnArrivalIsNoSuccess() {
        CompletableFuture<Arrival> failing =
                DistributedBarrier.of(open("failing"), NAME, 2).enterAsync(LONG);
        Arrival working = await(DistributedBarrier.of(open("working"), NAME, 2).enterAsync(LONG));

        await(failing).close();

        assertThatThrownBy(() -> await(working.leaveAsync(LONG))).isInstanceOf(RoundBrokenException.class);
    }

    @Test
    final void passiveRecipesWorkWhileTheClientIsClosing() {
        Quorate client = open("client");
        CompletableFuture<Boolean> task = new CompletableFuture<>();
        client.context().onClose(() -> task);
        CompletableFuture<Void> closed = client.closeAsync();

        try {
            await(client.lock(NAME).acquireAsync()).close();
            await(client.semaphore(NAME, 1).acquireAsync()).close();
            await(client.atomicLong(NAME).addAndGetAsync(1));
            await(client.idGenerator(NAME).nextAsync());
            await(TaskQueue.builder(NAME).build(client).putAsync(Bytes.EMPTY));
            await(await(TaskQueue.builder(NAME).build(client).takeAsync()).doneAsync());
            await(DistributedCountDownLatch.of(client, NAME, 1).countDownAsync("part"));
            assertThatThrownBy(() -> client.joinGroup(NAME, Bytes.EMPTY)).isInstanceOf(SessionClosedException.class);
        } finally {
            task.complete(true);
        }
        await(closed);
    }

    private Setup setup(Quorate client) {
        return new Setup(fixture(), client, this::other);
    }

    private Quorate other() {
        if (other == null) {
            other = open("other");
        }
        return other;
    }

    /** Creates a handle, and waits for its first state if it is a watcher. */
    private static <T> T ready(Handle<T> row, Setup setup) throws InterruptedException {
        T handle = row.create.apply(setup);
        if (handle instanceof Watcher<?> watcher) {
            watcher.await(LONG);
        }
        return handle;
    }
}
