package io.quorate.resilience4j;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;

/** The way in which an application's request calls a service through a breaker, in a {@link SimulatedOutage}. */
sealed interface Caller {

    /** Makes one request. Cancelling the result cancels its calls, as in Reactor. */
    CompletableFuture<Boolean> request(SimulatedOutage world);

    /** Returns a caller with up to two layers around its calls. */
    static Caller any(RandomGenerator random) {
        Caller call = switch (random.nextInt(5)) {
            case 0 -> new Nested();
            case 1 -> new TimeoutInside(Duration.ofMillis(random.nextBoolean() ? 2_000 : 10_000));
            default -> new Single();
        };
        Caller combined = switch (random.nextInt(6)) {
            case 0 -> new InARow(call, random.nextInt(2, 5));
            case 1 -> new Outbox(call, 20, random.nextInt(3));
            case 2 -> new Zip(List.of(call, call));
            case 3 -> new Zip(List.of(call, new Single(), new Single()));
            case 4 -> new Zip(List.of(new OtherService(), call));
            default -> call;
        };
        return switch (random.nextInt(4)) {
            case 0 -> new Retry(combined, 3);
            case 1 -> new CancelAfter(combined, Duration.ofSeconds(4));
            default -> combined;
        };
    }

    record Single() implements Caller {
        @Override
        public CompletableFuture<Boolean> request(SimulatedOutage world) {
            return world.guarded(world::callService);
        }
    }

    /** Calls a second service, which is healthy and has its own breaker. */
    record OtherService() implements Caller {
        @Override
        public CompletableFuture<Boolean> request(SimulatedOutage world) {
            return world.callOtherService();
        }
    }

    /** Makes a second call through the same breaker, while its own call is running. */
    record Nested() implements Caller {
        @Override
        public CompletableFuture<Boolean> request(SimulatedOutage world) {
            return world.guarded(() -> new Single().request(world));
        }
    }

    record TimeoutInside(Duration timeout) implements Caller {
        @Override
        public CompletableFuture<Boolean> request(SimulatedOutage world) {
            return world.guarded(() -> {
                CompletableFuture<Boolean> answer = world.callService();
                world.after(timeout, () -> answer.completeExceptionally(new TimeoutException()));
                return answer;
            });
        }
    }

    /** A timeout around the breaker, such as {@code Mono.timeout}. Resilience4j does not count it. */
    record CancelAfter(Caller caller, Duration timeout) implements Caller {
        @Override
        public CompletableFuture<Boolean> request(SimulatedOutage world) {
            CompletableFuture<Boolean> result = caller.request(world);
            world.after(timeout, () -> result.cancel(false));
            return result;
        }
    }

    /** Stops at the first failure. */
    record InARow(Caller caller, int calls) implements Caller {
        @Override
        public CompletableFuture<Boolean> request(SimulatedOutage world) {
            return sequence(calls, true, false, any -> caller.request(world));
        }
    }

    /** Sends records one after another, and skips those that fail. The service always refuses one of them. */
    record Outbox(Caller caller, int records, int refused) implements Caller {
        @Override
        public CompletableFuture<Boolean> request(SimulatedOutage world) {
            return sequence(
                    records,
                    true,
                    true,
                    next -> next == refused ? world.guarded(world::sendBadRecord) : caller.request(world));
        }
    }

    record Retry(Caller caller, int attempts) implements Caller {
        @Override
        public CompletableFuture<Boolean> request(SimulatedOutage world) {
            return sequence(attempts, false, true, any -> caller.request(world));
        }
    }

    /** Begins all calls at once. Like {@code Mono.zip}, it cancels the others when one of them fails. */
    record Zip(List<Caller> callers) implements Caller {
        @Override
        public CompletableFuture<Boolean> request(SimulatedOutage world) {
            List<CompletableFuture<Boolean>> parts = new ArrayList<>();
            callers.forEach(caller -> parts.add(caller.request(world)));
            CompletableFuture<Boolean> result = CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                    .thenApply(all -> true);
            parts.forEach(part -> part.whenComplete((answer, failure) -> {
                if (failure != null) {
                    result.completeExceptionally(failure);
                }
            }));
            result.whenComplete((answer, failure) -> parts.forEach(part -> part.cancel(false)));
            return result;
        }
    }

    /** Runs steps one after another, and ends with the outcome of the last one that has run. */
    private static CompletableFuture<Boolean> sequence(
            int steps,
            boolean continuesAfterSuccess,
            boolean continuesAfterFailure,
            IntFunction<CompletableFuture<Boolean>> step) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        new Object() {
            void run(int next) {
                CompletableFuture<Boolean> running = step.apply(next);
                result.whenComplete((answer, failure) -> running.cancel(false));
                running.whenComplete((answer, failure) -> {
                    if (!result.isDone()
                            && next + 1 < steps
                            && (failure == null ? continuesAfterSuccess : continuesAfterFailure)) {
                        run(next + 1);
                    } else if (failure == null) {
                        result.complete(true);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
            }
        }.run(0);
        return result;
    }
}
