package io.quorate.resilience4j;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.timelimiter.TimeLimiter;
import io.quorate.Quorate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Times out calls to a service that never answers, and counts those that reach it. The control is an unshared
 * Resilience4j breaker. The timeouts run in real time, and last at most 10 milliseconds.
 *
 * <p>One difference is intended: Quorate's breaker also counts a timeout on the future that it has returned.
 */
final class TimeoutsTest {

    private static final int CALLS = 40;
    private static final int UNTIL_OPEN = 20;
    private static final Duration WAIT = Duration.ofHours(1);

    /** Quorate's breaker does not count an earlier cancellation of the future that it has returned. */
    private static final Duration SHORTEST_CANCELLING_TIMEOUT = Duration.ofMillis(10);

    private static final TimeLimiter LIMITER = TimeLimiter.of(Duration.ofMillis(1));

    @AutoClose
    private final Quorate quorate;

    TimeoutsTest() throws InterruptedException {
        quorate = Quorate.open("embedded:");
    }

    /** The two ways to call through a breaker of either library. */
    record Breaker(
            UnaryOperator<Callable<?>> sync,
            Function<Supplier<CompletionStage<String>>, CompletionStage<String>> async) {}

    /** Makes one call, and runs {@code onReach} if the breaker permits it. */
    interface Caller {
        void call(Breaker breaker, Runnable onReach) throws Exception;
    }

    /** Gives up on a future. */
    private interface Limit<F> {
        void apply(F future) throws Exception;
    }

    record Way(String name, int reachedByControl, Caller caller) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Way> ways() {
        return Stream.of(
                        Stream.of(inside("socket timeout", TimeoutsTest::acceptBriefly)),
                        blocking("get and cancel", future -> getAndCancel(future, Duration.ofNanos(1))),
                        blocking("TimeLimiter", future -> LIMITER.executeFutureSupplier(() -> future)),
                        async("orTimeout", future -> future.orTimeout(1, NANOSECONDS)),
                        async("get and cancel", future -> getAndCancel(future, SHORTEST_CANCELLING_TIMEOUT)),
                        async("TimeLimiter", TimeoutsTest::limitStage),
                        Stream.of(asyncOutside("completeOnTimeout", it -> it.completeOnTimeout("", 1, NANOSECONDS))))
                .flatMap(Function.identity());
    }

    @ParameterizedTest
    @MethodSource("ways")
    void timeoutsOpenTheBreaker(Way way) {
        CircuitBreakerConfig config = CircuitBreakerConfig.custom()
                .minimumNumberOfCalls(UNTIL_OPEN)
                .waitDurationInOpenState(WAIT)
                .build();
        CircuitBreaker control = CircuitBreaker.of("control", config);
        CircuitBreaker shared = QuorateResilience4j.share(quorate, CircuitBreakerRegistry.of(config))
                .circuitBreaker("shared");
        var own = quorate.circuitBreaker("own");
        own.reconfigure(own.options().toBuilder().waitDurationInOpenState(WAIT).build());

        assertThat(reached(way, of(control))).as("control").isEqualTo(way.reachedByControl());
        assertThat(reached(way, of(shared))).as("adapter").isEqualTo(way.reachedByControl());
        assertThat(reached(way, new Breaker(call -> () -> own.call(call::call), own::callAsync)))
                .as("Quorate")
                .isEqualTo(UNTIL_OPEN);
    }

    private static Breaker of(CircuitBreaker breaker) {
        return new Breaker(breaker::decorateCallable, breaker::executeCompletionStage);
    }

    private static int reached(Way way, Breaker breaker) {
        AtomicInteger reached = new AtomicInteger();
        for (int i = 0; i < CALLS; i++) {
            var unused = catchThrowable(() -> way.caller().call(breaker, reached::incrementAndGet));
            awaitJdkTimer();
        }
        return reached.get();
    }

    /** The JDK's one timer thread completes a future first, and notifies the breaker afterwards. */
    private static void awaitJdkTimer() {
        // This lets no time pass. It queues a task behind the one that the timer is running.
        CompletableFuture<String> nextTask = new CompletableFuture<>();
        nextTask.completeOnTimeout("", 0, NANOSECONDS).join();
    }

    // ---------------------------------------------------------------- the place of the timeout

    private static Stream<Way> blocking(String name, Limit<Future<?>> limit) {
        return Stream.of(
                inside(name, () -> {
                    CompletableFuture<String> answer = new CompletableFuture<>();
                    limit.apply(answer);
                    return answer.get();
                }),
                outside(name + ", interrupted wait", limit, TimeoutsTest::hang),
                outside(name + ", interrupted channel", limit, TimeoutsTest::hangInChannel),
                outside(name + ", wrapped interrupt", limit, TimeoutsTest::hangAndWrap));
    }

    private static Way inside(String name, Callable<?> call) {
        return new Way("sync, inside: " + name, UNTIL_OPEN, (breaker, onReach) -> execute(breaker, onReach, call));
    }

    private static Way outside(String name, Limit<Future<?>> limit, Callable<?> call) {
        return new Way("sync, outside: " + name, UNTIL_OPEN, (breaker, onReach) -> {
            CompletableFuture<Boolean> started = new CompletableFuture<>();
            FutureTask<?> task = new FutureTask<>(() -> {
                started.complete(true);
                return execute(breaker, onReach, call);
            });
            Thread thread = new Thread(task);
            thread.start();
            started.join();
            try {
                limit.apply(task);
            } finally {
                thread.join();
            }
        });
    }

    private static Object execute(Breaker breaker, Runnable onReach, Callable<?> call) throws Exception {
        Callable<?> counted = () -> {
            onReach.run();
            return call.call();
        };
        return breaker.sync().apply(counted).call();
    }

    private static Stream<Way> async(String name, Limit<CompletableFuture<String>> limit) {
        Way inside = new Way("async, inside: " + name, UNTIL_OPEN, (breaker, onReach) -> {
            CompletableFuture<String> answer = new CompletableFuture<>();
            CompletableFuture<String> result = callAsync(breaker, onReach, answer);
            limit.apply(answer);
            result.join();
        });
        return Stream.of(inside, asyncOutside(name, limit));
    }

    private static Way asyncOutside(String name, Limit<CompletableFuture<String>> limit) {
        return new Way("async, outside: " + name, CALLS, (breaker, onReach) -> {
            CompletableFuture<String> result = callAsync(breaker, onReach, new CompletableFuture<>());
            limit.apply(result);
            result.join();
        });
    }

    private static CompletableFuture<String> callAsync(
            Breaker breaker, Runnable onReach, CompletableFuture<String> answer) {
        Supplier<CompletionStage<String>> counted = () -> {
            onReach.run();
            return answer;
        };
        return breaker.async().apply(counted).toCompletableFuture();
    }

    // ---------------------------------------------------------------- timeouts, and calls that hang

    private static void getAndCancel(Future<?> future, Duration timeout) throws Exception {
        try {
            future.get(timeout.toNanos(), NANOSECONDS);
        } finally {
            future.cancel(true);
        }
    }

    private static void limitStage(CompletableFuture<String> future) throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            LIMITER.executeCompletionStage(timer, () -> future)
                    .toCompletableFuture()
                    .get();
        } finally {
            // The timer's thread may still be notifying the breaker.
            timer.submit(timer::shutdown).get();
        }
    }

    private static Object acceptBriefly() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            socket.setSoTimeout(1);
            return socket.accept();
        }
    }

    private static String hang() throws Exception {
        return new CompletableFuture<String>().get();
    }

    private static int hangInChannel() throws IOException {
        // JDK 17 looks for a blocked channel before it sets the status, so a read that begins in between never ends.
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }
        Pipe pipe = Pipe.open();
        try (Pipe.SourceChannel source = pipe.source()) {
            return source.read(ByteBuffer.allocate(1));
        } finally {
            pipe.sink().close();
        }
    }

    private static String hangAndWrap() throws Exception {
        try {
            return hang();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }
}
