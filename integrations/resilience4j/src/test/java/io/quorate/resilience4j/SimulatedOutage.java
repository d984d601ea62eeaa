package io.quorate.resilience4j;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.spi.testing.ModelFixture;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs the requests of one instance through an outage of a service and its recovery, in virtual time. The breakers are
 * either Quorate's or those of Resilience4j, with the same options.
 */
final class SimulatedOutage {

    static final Duration OUTAGE = Duration.ofMinutes(5);
    static final Duration AFTERWARDS = Duration.ofMinutes(4);

    private static final Duration BEFORE = Duration.ofSeconds(10);
    private static final Duration HEALTHY_ANSWER = Duration.ofMillis(15);

    /** The behaviour of the service during the outage. */
    record Fault(int failingPercent, Duration failsAfter, Duration succeedsAfter) {

        Fault(int failingPercent, long failsAfterMillis, long succeedsAfterMillis) {
            this(failingPercent, Duration.ofMillis(failsAfterMillis), Duration.ofMillis(succeedsAfterMillis));
        }
    }

    /**
     * An application and an outage.
     *
     * @param pause the time between the starts of two requests
     */
    record Plan(long seed, Caller caller, Duration pause, Fault fault, int minimumNumberOfCalls) {}

    /**
     * The results.
     *
     * @param reached the calls that reached the service during the outage
     * @param mostAtOnce the most calls that waited for the service at once, among those after the first rejection
     * @param recovery the time from the end of the outage to the last rejection
     * @param rejectedOfOther the rejected calls to the healthy service
     */
    record Result(int reached, int mostAtOnce, Duration recovery, int rejectedOfOther) {}

    /** Begins a call unless the breaker rejects it. Cancelling the result cancels the call. */
    private interface Breaker {
        CompletableFuture<Boolean> call(Supplier<CompletableFuture<Boolean>> call);
    }

    private final IOException refusal = new IOException("the service fails");
    private final Plan plan;
    private final SplittableRandom random;
    private final ModelFixture world;
    private final Breaker ofService;
    private final Breaker ofOther;
    private final long startNanos;

    private int reached;
    private int waiting;
    private int mostAtOnce;
    private int rejectedOfOther;
    private Duration lastRejection = Duration.ZERO;

    private SimulatedOutage(Plan plan, ModelFixture world, Function<String, Breaker> breakers) {
        this.plan = plan;
        this.random = new SplittableRandom(plan.seed());
        this.world = world;
        this.ofService = breakers.apply("service");
        this.ofOther = breakers.apply("other");
        this.startNanos = world.time().ticker().nanos();
    }

    static Result withQuorate(Plan plan) {
        ModelFixture world = new ModelFixture(plan.seed(), Duration.ZERO);
        Quorate client = world.await(Quorate.builder()
                .callbackExecutor(world.time().newEventLoop("callbacks"))
                .openAsync(world.newBackend()));
        world.await(CircuitBreaker.connectAsync(client));
        return new SimulatedOutage(plan, world, name -> CircuitBreaker.of(client, name, optionsOf(plan))::callAsync)
                .run();
    }

    static Result withResilience4j(Plan plan) {
        ModelFixture world = new ModelFixture(plan.seed(), Duration.ZERO);
        InstantSource time = () -> Instant.EPOCH.plusNanos(world.time().ticker().nanos());
        CircuitBreakerOptions options = optionsOf(plan);
        CircuitBreakerConfig config = CircuitBreakerConfig.custom()
                .minimumNumberOfCalls(options.minimumNumberOfCalls())
                .waitDurationInOpenState(options.waitDurationInOpenState())
                .clock(time.withZone(ZoneOffset.UTC))
                .build();
        return new SimulatedOutage(
                        plan,
                        world,
                        name -> asInReactor(io.github.resilience4j.circuitbreaker.CircuitBreaker.of(name, config)))
                .run();
    }

    private static CircuitBreakerOptions optionsOf(Plan plan) {
        return CircuitBreakerOptions.builder()
                .minimumNumberOfCalls(plan.minimumNumberOfCalls())
                .build();
    }

    /** Like Resilience4j's operator for Reactor, it returns the permission of a call that its caller cancels. */
    private static Breaker asInReactor(io.github.resilience4j.circuitbreaker.CircuitBreaker breaker) {
        return call -> {
            if (!breaker.tryAcquirePermission()) {
                return CompletableFuture.failedFuture(new IllegalStateException("rejected"));
            }
            CompletableFuture<Boolean> answer = call.get();
            // The breaker counts a call before its caller continues.
            CompletableFuture<Boolean> result = answer.whenComplete((value, failure) -> {
                if (failure == null) {
                    breaker.onSuccess(0, NANOSECONDS);
                } else if (!answer.isCancelled()) {
                    breaker.onError(0, NANOSECONDS, failure);
                }
            });
            result.whenComplete((value, failure) -> {
                if (!answer.isDone()) {
                    breaker.releasePermission();
                    answer.cancel(false);
                }
            });
            return result;
        };
    }

    private Result run() {
        after(Duration.ZERO, this::request);
        world.time().advance(BEFORE.plus(OUTAGE).plus(AFTERWARDS));
        assertThat(world.time().uncaught()).isEmpty();
        Duration recovery = lastRejection.minus(BEFORE).minus(OUTAGE);
        return new Result(reached, mostAtOnce, recovery.isNegative() ? Duration.ZERO : recovery, rejectedOfOther);
    }

    private void request() {
        after(plan.pause(), this::request);
        plan.caller().request(this);
    }

    // ---- for the callers

    void after(Duration delay, Runnable action) {
        world.time().after(delay, action);
    }

    CompletableFuture<Boolean> guarded(Supplier<CompletableFuture<Boolean>> call) {
        return through(ofService, call, () -> {});
    }

    CompletableFuture<Boolean> callOtherService() {
        return through(ofOther, () -> answer(HEALTHY_ANSWER, false), () -> rejectedOfOther++);
    }

    CompletableFuture<Boolean> sendBadRecord() {
        return answer(HEALTHY_ANSWER, true);
    }

    CompletableFuture<Boolean> callService() {
        if (now().compareTo(BEFORE) < 0 || now().compareTo(BEFORE.plus(OUTAGE)) >= 0) {
            return answer(HEALTHY_ANSWER, false);
        }
        reached++;
        Fault fault = plan.fault();
        boolean fails = random.nextInt(100) < fault.failingPercent();
        CompletableFuture<Boolean> answer = answer(fails ? fault.failsAfter() : fault.succeedsAfter(), fails);
        if (!lastRejection.isZero()) {
            mostAtOnce = Math.max(mostAtOnce, ++waiting);
            answer.whenComplete((value, failure) -> waiting--);
        }
        return answer;
    }

    private CompletableFuture<Boolean> through(
            Breaker breaker, Supplier<CompletableFuture<Boolean>> call, Runnable onRejected) {
        AtomicBoolean isPermitted = new AtomicBoolean();
        CompletableFuture<Boolean> result = breaker.call(() -> {
            isPermitted.set(true);
            return call.get();
        });
        if (!isPermitted.get()) {
            lastRejection = now();
            onRejected.run();
        }
        return result;
    }

    private CompletableFuture<Boolean> answer(Duration delay, boolean fails) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        after(delay, fails ? () -> answer.completeExceptionally(refusal) : () -> answer.complete(true));
        return answer;
    }

    private Duration now() {
        return Duration.ofNanos(world.time().ticker().nanos() - startNanos);
    }
}
