package io.quorate.shard;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.recipe.RecipeContext;
import io.quorate.shard.testing.ServiceLog;
import io.quorate.shard.testing.ServiceLog.Service;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchListener;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/** The instances of one service on the model backend. After each test, closed owners must leave nothing behind. */
abstract class ShardsOnModel extends RecipeContract {

    static final String NAME = "carts";
    static final Key PLAN = ShardOwner.ROOT.child(NAME).child("plan");

    final ServiceLog log = new ServiceLog();
    private final List<ShardHost> hosts = new ArrayList<>();

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(1));
    }

    @AfterEach
    final void closedOwnersLeaveNoTimerAndNoWatch() {
        log.obey();
        hosts.forEach(ShardHost::resume);
        for (ShardHost host : hosts) {
            host.owners.forEach(owner -> await(owner.closeAsync()));
            assertThat(host.timers).as("timers of %s", host.name).isEmpty();
        }
        pass(100);
        assertThat(recipeWatches()).isZero();
        assertThat(log.violations()).isEmpty();
    }

    static QuorateException overloaded() {
        return new BackendUnavailableException(
                BackendUnavailableException.Reason.OVERLOADED, "a limit is reached", null);
    }

    final VirtualTime time() {
        return fixture().virtualTime().orElseThrow();
    }

    final void pass(long millis) {
        time().advance(Duration.ofMillis(millis));
    }

    final Service latest(int shard) {
        List<Service> runs = log.of(shard);
        return runs.get(runs.size() - 1);
    }

    /** Returns the tasks that were asked to stop and still run. */
    final List<Service> stopping() {
        return log.all().stream()
                .filter(run -> run.isStopped() && !run.hasEnded())
                .toList();
    }

    final ShardHost host(String name) {
        ShardHost host = new ShardHost(name);
        hosts.add(host);
        return host;
    }

    /** A client whose requests a test can delay or refuse. Its blocking tasks run in virtual time and cannot wait. */
    final class ShardHost {

        final Quorate client;

        /** Claims of shards are sent once this future has succeeded, and fail with it. */
        CompletableFuture<Boolean> claims = CompletableFuture.completedFuture(true);

        /** The same for commits. */
        CompletableFuture<Boolean> commits = CompletableFuture.completedFuture(true);

        int commitCount;
        int blockingWaits;
        final List<Subscription> sessionListeners = new ArrayList<>();

        private final String name;
        private final Executor taskThread = time().newEventLoop("tasks");
        private final List<ShardOwner> owners = new ArrayList<>();
        private final List<Subscription> timers = new ArrayList<>();
        private Runnable endWatch = () -> {};
        private boolean isWatchRefused;

        private ShardHost(String name) {
            this.name = name;
            this.client = open(
                    AlteredBackend.intercepting(
                            fixture().backend(), (target, method, arguments, call) -> answer(method, arguments, call)),
                    options(name));
        }

        ShardOwner start(int shards) {
            return start(shards, builder -> builder);
        }

        /** Starts an owner whose tasks end only when the test ends them. */
        ShardOwner startSlow(int shards) {
            return start(shards, builder -> builder.asyncTask(log.task(name, false)));
        }

        /** Starts an owner, and lets 100 ms pass. */
        ShardOwner start(int shards, UnaryOperator<ShardOwner.Builder> options) {
            ShardOwner owner = options.apply(ShardOwner.builder(NAME, shards).asyncTask(log.task(name, true)))
                    .build(observed(client.context()));
            owners.add(owner);
            owner.start();
            pass(100);
            return owner;
        }

        void delayClaims() {
            claims = new CompletableFuture<>();
        }

        /** Ends the watch of the plan, and refuses further ones. */
        void refuseWatch() {
            isWatchRefused = true;
            endWatch.run();
        }

        /** Sends the delayed requests. */
        void resume() {
            claims.complete(true);
            commits.complete(true);
        }

        private Object answer(String method, List<@Nullable Object> arguments, Supplier<Object> call) {
            if (method.equals("enqueueAll") && String.valueOf(arguments.get(0)).contains("/owners/")) {
                return claims.thenCompose(open -> (CompletableFuture<?>) call.get());
            } else if (method.equals("commit")) {
                commitCount++;
                return commits.thenCompose(open -> (CompletableFuture<?>) call.get());
            } else if (method.equals("onState")) {
                return tracked((Subscription) call.get(), sessionListeners);
            } else if (method.equals("watch") && Watch.Scope.SUBTREE.equals(arguments.get(1))) {
                if (isWatchRefused) {
                    throw overloaded();
                }
                Watch watch = (Watch) call.get();
                endWatch = () -> {
                    watch.close();
                    ((WatchListener) requireNonNull(arguments.get(2))).onEnd(overloaded());
                };
                return watch;
            }
            return call.get();
        }

        private RecipeContext observed(RecipeContext context) {
            Class<?>[] types = {RecipeContext.class};
            return (RecipeContext) Proxy.newProxyInstance(types[0].getClassLoader(), types, (proxy, method, args) -> {
                blockingWaits += method.getName().equals("awaitForever") ? 1 : 0;
                try {
                    return switch (method.getName()) {
                        case "context" -> proxy;
                        case "forParts" -> observed(context.forParts());
                        case "taskExecutor" -> taskThread;
                        case "schedule" -> schedule(context, (Duration) args[0], (Runnable) args[1]);
                        default -> method.invoke(context, args);
                    };
                } catch (InvocationTargetException e) {
                    throw requireNonNull(e.getCause());
                }
            });
        }

        private Subscription schedule(RecipeContext context, Duration delay, Runnable task) {
            Subscription pending = tracked(context.schedule(delay, task), timers);
            Subscription expiry = context.schedule(delay, () -> timers.remove(pending));
            return () -> {
                pending.close();
                expiry.close();
            };
        }
    }

    /** Returns a subscription that stays in a list until it is closed. */
    private static Subscription tracked(Subscription subscription, List<Subscription> open) {
        Subscription tracked = new Subscription() {
            @Override
            public void close() {
                open.remove(this);
                subscription.close();
            }
        };
        open.add(tracked);
        return tracked;
    }
}
