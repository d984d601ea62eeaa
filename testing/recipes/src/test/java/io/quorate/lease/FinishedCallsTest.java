package io.quorate.lease;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderElection;
import io.quorate.recipe.ModelClients;
import io.quorate.recipes.testing.CallbackMethods;
import io.quorate.shard.ShardOwner;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Neither a later stage nor a long-lived lease keeps a finished call alive. Each call reads one page of a report. */
final class FinishedCallsTest extends ModelClients {

    private static final int PAGES = 20;

    private final List<WeakReference<Object>> pages = new ArrayList<>();
    private final List<CompletableFuture<?>> laterStages = new ArrayList<>();

    /** The read that is still running when the test looks at the heap. */
    private final CompletableFuture<Object> lastRead = new CompletableFuture<>();

    /** The signatures of the first two do not show that they take a task for users that returns a future. */
    static Stream<String> methods() {
        return Stream.concat(
                        Stream.of("CircuitBreaker.call", "AsyncRun.start"), CallbackMethods.asynchronous().stream())
                .distinct();
    }

    @ParameterizedTest
    @MethodSource("methods")
    void finishedCallsCanBeCollected(String method) {
        start(method, open("a"));
        assertThat(time().runUntil(() -> pages.size() == PAGES, MINUTE.multipliedBy(10)))
                .isTrue();
        time().advance(MINUTE);

        for (int i = 0; i < 5 && pages.stream().anyMatch(page -> page.get() != null); i++) {
            System.gc();
        }

        assertThat(pages).filteredOn(page -> page.get() != null).isEmpty();
        assertThat(laterStages).noneMatch(CompletableFuture::isDone);
        lastRead.cancel(false);
    }

    @Test
    void finishedCallLeavesNoCallbackOnItsLease() {
        Quorate client = open("a");
        CompletableFuture<Void> vacated = new CompletableFuture<>();
        Lease term =
                new ForwardingLease("a long term", await(client.lock("report").acquireAsync())) {
                    @Override
                    CompletableFuture<Void> whenDelegatesAreVacated() {
                        return vacated.copy();
                    }
                };

        await(readUnder(client, term));

        assertThat(vacated.getNumberOfDependents()).isZero();
    }

    private void start(String method, Quorate client) {
        CircuitBreaker breaker = client.circuitBreaker("report");
        switch (method) {
            case "Acquirable.callAsync" -> loop(() -> client.lock("report").callAsync(lease -> read()));
            case "CircuitBreaker.call" -> loop(() -> breaker.call(this::read));
            case "CircuitBreaker.callAsync" -> loop(() -> breaker.callAsync(this::read));
            case "StoppableFuture.of" -> loop(this::read);
            case "AsyncRun.start" -> {
                Lease term = await(client.lock("report").acquireAsync());
                loop(() -> readUnder(client, term));
            }
            case "ServiceBalancer.callAsync" -> {
                ServiceRegistration.builder("report", new Endpoint("localhost", 80))
                        .drainTime(Duration.ZERO)
                        .start(client);
                ServiceBalancer balancer = ServiceBalancer.builder("report").start(client);
                settle();
                loop(() -> balancer.callAsync(endpoint -> read()));
            }
            case "LeaderElection.Builder.asyncTask" ->
                LeaderElection.builder("report")
                        .asyncTask(term -> read())
                        .build(client)
                        .start();
            case "ScheduledJob.Builder.asyncTask" ->
                ScheduledJob.builder("report", Schedule.every(Duration.ofSeconds(1)))
                        .asyncTask(run -> read())
                        .build(client)
                        .start();
            case "ShardOwner.Builder.asyncTask" ->
                ShardOwner.builder("report", 1)
                        .asyncTask(shard -> read())
                        .build(client)
                        .start();
            default -> throw new AssertionError("add a case for " + method);
        }
    }

    private CompletableFuture<Object> loop(Supplier<CompletableFuture<Object>> call) {
        CompletableFuture<Object> rest = call.get().thenCompose(page -> loop(call));
        laterStages.add(rest);
        return rest;
    }

    /** Runs a call as the Spring starter does during a term. */
    private CompletableFuture<Object> readUnder(Quorate client, Lease term) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        new AsyncRun<>(client.context(), term, () -> completedFuture(null), result).start(this::read);
        return result;
    }

    /** Returns plain and stoppable futures alternately. */
    private CompletableFuture<Object> read() {
        if (pages.size() == PAGES) {
            return lastRead;
        }
        Object page = new Object();
        pages.add(new WeakReference<>(page));
        CompletableFuture<Object> read = new CompletableFuture<>();
        time().after(Duration.ofMillis(5), () -> read.complete(page));
        return pages.size() % 2 == 0 ? read : StoppableFuture.of(read);
    }
}
