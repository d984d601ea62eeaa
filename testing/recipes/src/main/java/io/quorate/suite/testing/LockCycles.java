package io.quorate.suite.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Session;
import io.quorate.spi.Ticker;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import io.quorate.testing.AlteredBackend;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs lock cycles on a real backend, and records their requests. The timers of the recipes follow a clock that only
 * this class advances, so the requests do not depend on the speed of the machine. Call it from one thread.
 */
public final class LockCycles {

    private static final String NAME = "orders";
    private static final Set<String> OPERATIONS = Set.of("get", "list", "commit", "enqueue", "enqueueAll", "dequeue");

    private record Contender(Quorate client, CompletableFuture<LockLease> grant) {}

    private record Timer(Duration due, Runnable action) {}

    private final Queue<Contender> contenders = new ArrayDeque<>();
    private final Map<Session, EventLoop> eventLoops = new ConcurrentHashMap<>();
    private final Queue<Timer> timers = new ConcurrentLinkedQueue<>();
    private final Queue<String> requests = new ConcurrentLinkedQueue<>();
    private final Queue<CompletableFuture<?>> replies = new ConcurrentLinkedQueue<>();
    private volatile Duration now = Duration.ZERO;

    /** Returns the backend on which the test must open its clients. */
    public Backend recording(Backend backend) {
        return AlteredBackend.intercepting(
                backend,
                (target, method, arguments, call) ->
                        target instanceof Session session ? record(session, method, arguments, call) : call.get());
    }

    /** Lets a client ask for the lock. */
    public void add(Quorate client) {
        contenders.add(new Contender(client, client.lock(NAME).acquireAsync()));
        awaitReplies();
    }

    /**
     * Lets the holder work, release the lock and ask for it again.
     *
     * @return the requests that all clients have made meanwhile, in alphabetical order
     */
    public List<String> cycle(Duration work) {
        Contender holder = contenders.remove();
        LockLease lease = holder.grant.join();
        requests.clear();
        now = now.plus(work);
        for (Timer timer : List.copyOf(timers)) {
            if (timer.due.compareTo(now) <= 0 && timers.remove(timer)) {
                timer.action.run();
            }
        }
        awaitReplies();
        lease.closeAsync().join();
        add(holder.client);
        contenders.element().grant.join();
        awaitReplies();
        return requests.stream().sorted().toList();
    }

    /** Also waits for the requests that the replies cause. */
    private void awaitReplies() {
        do {
            while (!replies.isEmpty()) {
                replies.remove().join();
            }
            eventLoops
                    .values()
                    .forEach(loop -> CompletableFuture.runAsync(() -> {}, loop).join());
        } while (!replies.isEmpty());
    }

    private Object record(Session session, String method, List<@Nullable Object> arguments, Supplier<Object> call) {
        if (method.equals("eventLoop")) {
            return eventLoops.computeIfAbsent(session, any -> new ManualTimers(session.eventLoop()));
        }
        if (method.equals("watch")) {
            FirstBatch listener =
                    new FirstBatch((WatchListener) requireNonNull(arguments.get(2)), new CompletableFuture<>());
            requests.add(method);
            replies.add(listener.arrival);
            return session.watch(
                    (Key) requireNonNull(arguments.get(0)), (Watch.Scope) requireNonNull(arguments.get(1)), listener);
        }
        Object result = call.get();
        if (OPERATIONS.contains(method)) {
            requests.add(method.replace("All", ""));
            replies.add((CompletableFuture<?>) result);
        }
        return result;
    }

    private record FirstBatch(WatchListener listener, CompletableFuture<Boolean> arrival) implements WatchListener {

        @Override
        public void onBatch(WatchBatch batch) {
            listener.onBatch(batch);
            arrival.complete(true);
        }

        @Override
        public void onEnd(QuorateException cause) {
            listener.onEnd(cause);
            arrival.completeExceptionally(cause);
        }
    }

    private final class ManualTimers implements EventLoop {
        private final EventLoop real;

        ManualTimers(EventLoop real) {
            this.real = real;
        }

        @Override
        public Subscription schedule(Runnable task, Duration delay) {
            Timer timer = new Timer(now.plus(delay), () -> real.execute(task));
            timers.add(timer);
            return () -> timers.remove(timer);
        }

        @Override
        public void execute(Runnable task) {
            real.execute(task);
        }

        @Override
        public Ticker ticker() {
            return real.ticker();
        }

        @Override
        public boolean inEventLoop() {
            return real.inEventLoop();
        }
    }
}
