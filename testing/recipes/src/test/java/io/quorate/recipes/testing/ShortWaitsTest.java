package io.quorate.recipes.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.OutcomeUnknownException;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.group.Membership;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Acquirable;
import io.quorate.lease.LockLease;
import io.quorate.queue.TaskQueue;
import io.quorate.spi.Session;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Calls each timed method of {@link HandleTable} with a short wait while no other client is in the way, and stalls the
 * link at each request. The call succeeds or blames the backend.
 */
final class ShortWaitsTest {

    private static final List<Duration> WAITS =
            List.of(Duration.ofMillis(-1), Duration.ZERO, Duration.ofNanos(1), HandleTable.BRIEFLY);
    private static final Duration STALL = Duration.ofMillis(500);

    /** The most time that the model takes to pass a result to the callback executor. */
    private static final Duration DELIVERY = Duration.ofMillis(10);

    /** The time of these handles bounds the whole call. They continue in the background, and name the reason. */
    private static final List<Class<?>> WHOLE_CALL = List.of(Watcher.class, LeaderLatch.class, Membership.class);

    private final Set<String> breaches = new TreeSet<>();

    static Stream<Arguments> timedMethods() {
        Handle<Lock> view = new Handle<>(
                "asJavaLock",
                Lock.class,
                setup -> setup.client().lock(HandleTable.NAME).asJavaLock());
        return Stream.concat(HandleTable.rows(), Stream.of(view))
                .filter(row -> WHOLE_CALL.stream().noneMatch(type -> type.isAssignableFrom(row.type)))
                .flatMap(row ->
                        row.methods().stream().filter(ShortWaitsTest::isTimed).map(each -> Arguments.of(row, each)));
    }

    static Stream<Arguments> timedMethodsOfLocks() {
        return timedMethods().filter(each -> Acquirable.class.isAssignableFrom(((Handle<?>) each.get()[0]).type));
    }

    private static boolean isTimed(Method method) {
        return Stream.of(method.getParameterTypes()).anyMatch(type -> type == Duration.class || type == TimeUnit.class)
                && (method.getReturnType() == CompletableFuture.class
                        || List.of(method.getExceptionTypes()).contains(InterruptedException.class));
    }

    @ParameterizedTest
    @MethodSource("timedMethods")
    void shortWaitSucceedsOverASlowLink(Handle<?> row, Method method) {
        for (Duration wait : WAITS) {
            boolean hasStalled = true;
            for (int passing = 0; hasStalled; passing++) {
                StalledLink link = new StalledLink(StalledLink.Holds.REPLIES, passing);
                try (SampleModel model = new SampleModel(link)) {
                    Object handle = ready(model.setup(), row);
                    link.arm();
                    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
                    model.time().after(STALL, () -> resumed.complete(link.resume()));

                    Throwable failure = call(model, handle, method, wait);

                    hasStalled = model.time().await(resumed);
                    if (failure != null) {
                        breaches.add(wait + ": " + failure);
                    }
                }
            }
        }
        assertThat(breaches).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("timedMethods")
    void silentBackendIsReportedAfterTheOperationTimeout(Handle<?> row, Method method) {
        for (Duration wait : WAITS) {
            try (SampleModel model = new SampleModel()) {
                Handle.Setup setup = model.setup();
                Object handle = ready(setup, row);
                Session session = setup.await(setup.client().context().session());
                setup.fixture().hang(session);
                Duration limit = setup.client()
                        .context()
                        .operationTimeout()
                        .plus(wait.abs())
                        .plus(DELIVERY);
                long begun = model.time().ticker().nanos();

                Throwable failure = call(model, handle, method, wait);

                // The future of a barrier takes one more operation timeout to learn whether it has given up.
                boolean isBarrier = handle instanceof DistributedBarrier || handle instanceof Arrival;
                assertThat(Duration.ofNanos(model.time().ticker().nanos() - begun))
                        .isLessThanOrEqualTo(isBarrier ? limit.multipliedBy(2) : limit);
                assertThat(failure).isInstanceOfAny(TimeoutExceededException.class, OutcomeUnknownException.class);
                if (!isBarrier && !(handle instanceof DistributedCountDownLatch)) {
                    assertThat(failure).hasCauseInstanceOf(BackendUnavailableException.class);
                }
                setup.fixture().restore(session);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("timedMethodsOfLocks")
    void releaseThatTheWaiterMissesIsNoBusyLock(Handle<?> row, Method method) {
        try (SampleModel model = new SampleModel()) {
            Handle.Setup setup = model.setup();
            Handle.Setup other = new Handle.Setup(setup.fixture(), setup.other(), setup::client);
            Acquirable<?> blocker = row.toString().equals("read lock")
                    ? other.client().readWriteLock(HandleTable.NAME).writeLock()
                    : (Acquirable<?>) row.create.apply(other);
            LockLease holder = setup.await(blocker.acquireAsync());
            Session session = setup.await(setup.client().context().session());
            model.time().after(STALL.dividedBy(2), () -> {
                setup.fixture().hang(session);
                holder.closeAsync();
            });

            assertThat(call(model, row.create.apply(setup), method, STALL))
                    .isInstanceOf(TimeoutExceededException.class)
                    .hasMessageContaining("the backend did not answer");
            setup.fixture().restore(session);
        }
    }

    /** Returns a handle whose calls need not wait for another client. */
    private static Object ready(Handle.Setup setup, Handle<?> row) {
        if (row.type == DistributedBarrier.class || row.type == Arrival.class) {
            DistributedBarrier alone = DistributedBarrier.of(setup.client(), HandleTable.NAME, 1);
            return row.type == Arrival.class ? setup.await(alone.enterAsync(HandleTable.LONG)) : alone;
        }
        Object handle = row.create.apply(setup);
        if (handle instanceof TaskQueue queue) {
            setup.await(queue.putAsync(Bytes.EMPTY));
        } else if (handle instanceof DistributedCountDownLatch latch) {
            setup.await(latch.countDownAsync("first"));
            setup.await(latch.countDownAsync("second"));
        }
        return handle;
    }

    /** Returns the failure of a call. An empty or false result is one. */
    private static @Nullable Throwable call(SampleModel model, Object handle, Method method, Duration wait) {
        Object[] arguments = Stream.of(method.getParameterTypes())
                .map(type -> argument(model, type, wait))
                .toArray();
        return catchThrowable(() -> {
            Object result = SampleModel.invoke(method, handle, arguments);
            if (result instanceof CompletableFuture<?> future) {
                model.time().await(future);
            } else if (Optional.empty().equals(result) || (handle instanceof Lock && Boolean.FALSE.equals(result))) {
                throw new IllegalStateException("the call returned " + result);
            }
        });
    }

    private static Object argument(SampleModel model, Class<?> type, Duration wait) {
        if (type == Duration.class) {
            return wait;
        } else if (type == long.class) {
            return wait.toNanos();
        } else if (type == TimeUnit.class) {
            return TimeUnit.NANOSECONDS;
        } else if (type == Function.class) {
            return (Function<Object, Object>) CompletableFuture::completedFuture;
        }
        return model.sample(type);
    }
}
