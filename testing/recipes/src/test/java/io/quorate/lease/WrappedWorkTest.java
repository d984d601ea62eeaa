package io.quorate.lease;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.leader.LeaderElection;
import io.quorate.recipe.ModelClients;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A lock lasts until the task's future completes, whatever its class is and whichever recipes are in between. Each case
 * runs the same work without a wrapper, inside each wrapper, and inside each pair of wrappers.
 */
final class WrappedWorkTest extends ModelClients {

    enum Wrapper {
        BREAKER_CALL_ASYNC,
        BREAKER_CALL,
        BALANCER,
        LOCK
    }

    enum Holder {
        LOCK,
        ELECTION
    }

    enum Work {
        PLAIN,
        /** Has its own {@code cancel} method. */
        REACTOR,
        /** Stops when a dependent of its future sees a cancellation. */
        COROUTINE,
        /** Has its own {@code cancel} method, which its later stages call too. */
        HTTP_CLIENT
    }

    /** The task's use of the outermost wrapper's future. */
    enum Use {
        RETURNS_IT,
        RETURNS_A_LATER_STAGE
    }

    enum End {
        GIVING_UP,
        /** The leases are lost, but the session survives. */
        OUTAGE,
        EXPIRY,
        CLOSED_CLIENT
    }

    private record Outcome(boolean isCancelled, boolean hasSuccessor) {}

    private int names;

    static List<Arguments> cases() {
        List<Arguments> all = new ArrayList<>();
        for (End end : End.values()) {
            for (Work work : Work.values()) {
                for (Use use : Use.values()) {
                    all.add(Arguments.of(Holder.LOCK, work, use, end));
                }
            }
        }
        for (End end : List.of(End.GIVING_UP, End.OUTAGE)) {
            all.add(Arguments.of(Holder.ELECTION, Work.PLAIN, Use.RETURNS_IT, end));
        }
        return all;
    }

    @ParameterizedTest
    @MethodSource("cases")
    void wrappersChangeNothing(Holder holder, Work work, Use use, End end) {
        Quorate client = openAltered();
        Quorate rival = open("rival");
        ServiceRegistration.builder("bank", new Endpoint("localhost", 80))
                .drainTime(Duration.ZERO)
                .start(rival);
        ServiceBalancer balancer = ServiceBalancer.builder("bank").start(client);
        settle();
        List<Contest> contests = wrappings().stream()
                .map(wrappers -> new Contest(client, balancer, wrappers, futureOf(work)))
                .toList();
        contests.forEach(contest -> contest.hold(holder, use));
        time().advance(Duration.ofSeconds(1));
        contests.forEach(contest -> contest.compete(holder, rival));

        switch (end) {
            case GIVING_UP ->
                contests.forEach(contest -> requireNonNull(contest.giveUp).run());
            case OUTAGE -> loseLeasesOf(client);
            case EXPIRY -> fixture().expire(session(client));
            case CLOSED_CLIENT -> client.closeAsync();
        }
        time().advance(Duration.ofSeconds(2));

        Outcome expected = new Outcome(false, end == End.EXPIRY);
        assertThat(contests)
                .as("the wrappers whose outcome differs from %s", expected)
                .filteredOn(contest -> !contest.outcome().equals(expected))
                .isEmpty();
        contests.forEach(contest -> contest.work.complete("done"));
        time().advance(Duration.ofSeconds(2));
        assertThat(contests).allMatch(contest -> contest.outcome().hasSuccessor());
    }

    @Test
    void innerTaskCanCheckTheOuterLease() throws InterruptedException {
        Quorate client = openAltered();
        Quorate rival = open("rival");
        LockLease inner = rival.lock("inner").acquire();
        AtomicBoolean hasBegun = new AtomicBoolean();
        client.lock("outer")
                .callAsync(outer -> client.lock("inner").callAsync(lease -> {
                    outer.ensureHeld();
                    return CompletableFuture.completedFuture(hasBegun.getAndSet(true));
                }));
        settle();

        loseLeasesOf(client);

        inner.close();
        assertThat(rival.lock("outer").tryAcquire(MINUTE)).isPresent();
        assertThat(hasBegun).isFalse();
    }

    @Test
    void innerLockOutlastsTheSessionOfTheOuterOne() throws InterruptedException {
        Quorate outer = open("outer");
        Quorate inner = open("inner");
        CompletableFuture<String> work = new CompletableFuture<>();
        outer.lock("outer").callAsync(first -> inner.lock("inner").callAsync(second -> work));
        settle();

        fixture().expire(session(outer));

        assertThat(open("rival").lock("inner").tryAcquire(MINUTE)).isEmpty();
        work.complete("done");
    }

    @Test
    void stoppableFutureStopsTheWorkInsideABreaker() {
        Quorate client = openAltered();
        CompletableFuture<String> work = futureOf(Work.REACTOR);
        client.lock("orders")
                .callAsync(lease ->
                        StoppableFuture.of(client.circuitBreaker("bank").callAsync(() -> work)));
        settle();

        loseLeasesOf(client);

        assertThat(work).isCancelled();
    }

    @Test
    void breakerCallReturnsTheCallsOwnFuture() {
        CompletableFuture<String> own = new CompletableFuture<>();

        assertThat(open("a").circuitBreaker("bank").call(() -> own)).isSameAs(own);
    }

    @Test
    void innerLockBehindThenComposeKeepsTheOuterLock() throws InterruptedException {
        Quorate client = openAltered();
        Quorate rival = open("rival");
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = client.lock("outer")
                .callAsync(outer -> CompletableFuture.completedFuture("order")
                        .thenCompose(order -> client.lock("inner").callAsync(inner -> work)));
        settle();

        loseLeasesOf(client);

        assertThat(rival.lock("outer").tryAcquire(Duration.ofSeconds(17))).isEmpty();
        assertThat(result).isNotDone();
        work.complete("done");
        assertThatThrownBy(() -> await(result)).isInstanceOf(OwnershipLostException.class);
        assertThat(rival.lock("outer").tryAcquire(MINUTE)).isPresent();
    }

    @Test
    void timeoutDuringTheSaveLosesNoBooking() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        // Any answer will do, because only the class of the client's future matters.
        CompletableFuture<?> reply = HttpClient.newBuilder()
                .proxy(HttpClient.Builder.NO_PROXY)
                .build()
                .sendAsync(
                        HttpRequest.newBuilder(URI.create("http://localhost:"
                                        + server.getAddress().getPort()))
                                .build(),
                        BodyHandlers.discarding());
        reply.whenComplete((response, failure) -> server.stop(0)).join();
        Quorate client = open("a");
        AtomicInteger bookings = new AtomicInteger();
        Supplier<CompletableFuture<Void>> book = () -> client.lock("seats")
                .callAsync(lease -> client.circuitBreaker("bank")
                        .callAsync(() -> reply.thenCompose(response -> saveSlowly(bookings, bookings.get() + 1))));
        CompletableFuture<Void> first = book.get();
        settle();

        first.completeExceptionally(new TimeoutException());
        await(book.get());

        assertThat(bookings).hasValue(2);
    }

    private CompletableFuture<Void> saveSlowly(AtomicInteger row, int value) {
        return CompletableFuture.runAsync(() -> row.set(value), save -> time().after(Duration.ofSeconds(1), save));
    }

    private void loseLeasesOf(Quorate client) {
        long provenUntil = session(client).provenUntilNanos();
        altered.put("provenUntilNanos", call -> () -> provenUntil);
        time().advance(fixture().sessionTimeout().plusSeconds(1));
        altered.clear();
    }

    private static List<List<Wrapper>> wrappings() {
        List<List<Wrapper>> all = new ArrayList<>(List.of(List.of()));
        for (Wrapper inner : Wrapper.values()) {
            all.add(List.of(inner));
            for (Wrapper outer : Wrapper.values()) {
                all.add(List.of(inner, outer));
            }
        }
        return all;
    }

    private static CompletableFuture<String> futureOf(Work work) {
        if (work == Work.HTTP_CLIENT) {
            return new HttpFuture<>(null);
        }
        if (work == Work.REACTOR) {
            return new CompletableFuture<>() {
                @Override
                public boolean cancel(boolean interrupt) {
                    return super.cancel(true);
                }
            };
        }
        CompletableFuture<String> future = new CompletableFuture<>();
        if (work == Work.COROUTINE) {
            future.whenComplete((value, failure) -> {});
        }
        return future;
    }

    private static final class HttpFuture<T extends @Nullable Object> extends CompletableFuture<T> {
        private final @Nullable CompletableFuture<?> source;

        HttpFuture(@Nullable CompletableFuture<?> source) {
            this.source = source;
        }

        @Override
        public boolean cancel(boolean interrupt) {
            return source == null ? super.cancel(interrupt) : source.cancel(interrupt);
        }

        @Override
        public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
            return new HttpFuture<>(this);
        }
    }

    /** One piece of work under its own lock or election, and a client that wants to be its successor. */
    private final class Contest {
        private final String name = "outer-" + names++;
        private final AtomicBoolean hasSuccessor = new AtomicBoolean();
        private final Quorate client;
        private final ServiceBalancer balancer;
        private final List<Wrapper> wrappers;
        private final CompletableFuture<String> work;
        private @Nullable Runnable giveUp;

        Contest(Quorate client, ServiceBalancer balancer, List<Wrapper> wrappers, CompletableFuture<String> work) {
            this.client = client;
            this.balancer = balancer;
            this.wrappers = wrappers;
            this.work = work;
        }

        void hold(Holder holder, Use use) {
            Supplier<CompletableFuture<String>> task = () -> {
                CompletableFuture<String> wrapped = callThrough(wrappers.size());
                return use == Use.RETURNS_IT ? wrapped : wrapped.thenApply(UnaryOperator.identity());
            };
            if (holder == Holder.LOCK) {
                CompletableFuture<String> result = client.lock(name).callAsync(lease -> task.get());
                giveUp = () -> result.cancel(true);
            } else {
                LeaderElection election = LeaderElection.builder(name)
                        .asyncTask(term -> task.get())
                        .build(client);
                election.start();
                giveUp = election::closeAsync;
            }
        }

        private CompletableFuture<String> callThrough(int count) {
            if (count == 0) {
                return work;
            }
            String own = name + "-" + count;
            return switch (wrappers.get(count - 1)) {
                case BREAKER_CALL_ASYNC -> client.circuitBreaker(own).callAsync(() -> callThrough(count - 1));
                case BREAKER_CALL -> client.circuitBreaker(own).call(() -> callThrough(count - 1));
                case BALANCER -> balancer.callAsync(endpoint -> callThrough(count - 1));
                case LOCK -> client.lock(own).callAsync(lease -> callThrough(count - 1));
            };
        }

        void compete(Holder holder, Quorate rival) {
            if (holder == Holder.LOCK) {
                rival.lock(name).callAsync(this::succeed);
            } else {
                LeaderElection.builder(name)
                        .asyncTask(this::succeed)
                        .build(rival)
                        .start();
            }
        }

        private CompletableFuture<Boolean> succeed(Lease lease) {
            return CompletableFuture.completedFuture(hasSuccessor.getAndSet(true));
        }

        Outcome outcome() {
            return new Outcome(work.isCancelled(), hasSuccessor.get());
        }

        @Override
        public String toString() {
            return wrappers.toString();
        }
    }
}
