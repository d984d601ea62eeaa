package io.quorate.samples.breaker;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.GuardedBackend;
import io.quorate.breaker.GuardedBackendOptions;
import io.quorate.samples.support.SampleServer;
import io.quorate.samples.support.StallableLink;
import io.quorate.spi.Backends;
import io.quorate.spi.Read;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A backend that stops answering, and a guard that refuses at once what would otherwise wait for it. */
public final class GuardedStore {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Key KEY = Key.of("/stock/42");

    private static final GuardedBackendOptions CONFIG = GuardedBackendOptions.builder()
            .name("stock")
            .requestVolumeThreshold(5)
            .failureRatio(0.5)
            .minimumResponseTime(Duration.ofMillis(300))
            .rollingWindow(Duration.ofSeconds(5))
            .minimumServingMembers(0)
            .maximumConnections(1_000)
            .describeInterval(Duration.ofMillis(500))
            .openCircuitDuration(Duration.ofMillis(500))
            .maximumOpenCircuitDuration(Duration.ofSeconds(1))
            .build();

    private GuardedStore() {}

    /**
     * Cuts the backend off, and lets it come back.
     *
     * @param args the URI of a ZooKeeper server, such as {@code zookeeper://localhost:2181/samples}, or nothing to
     *     start one here
     */
    public static void main(String[] args) throws Exception {
        try (SampleServer server = SampleServer.of(args);
                StallableLink cable = StallableLink.to(server.address())) {
            run(server.uriVia(cable.address()), cable);
        }
    }

    private static void run(String uri, StallableLink cable) throws InterruptedException {
        try (GuardedBackend guarded = GuardedBackend.around(Backends.create(uri), CONFIG);
                Quorate quorate = Quorate.builder().ownerName("shop").open(guarded)) {
            CountDownLatch opened = whenever(guarded, CircuitBreaker.State.OPEN);
            CountDownLatch closed = whenever(guarded, CircuitBreaker.State.CLOSED);
            System.out.println("The guard is " + guarded.view().state());

            cable.stall();
            askAndDoNotWait(quorate);
            await(opened, "the guard opens");
            try {
                quorate.get(KEY);
                System.out.println("The operation got through");
            } catch (BackendUnavailableException e) {
                System.out.println("The operation is refused; it says when to try again: "
                        + e.retryAfter().isPresent());
            }

            cable.resume();
            await(closed, "the guard closes");
            System.out.println("The guard is closed again; there is an entry: "
                    + quorate.get(KEY).isPresent());
        }
    }

    private static void askAndDoNotWait(Quorate quorate) {
        quorate.session().thenAccept(session -> {
            for (int i = 0; i < 10; i++) {
                session.get(KEY, Read.LATEST);
            }
        });
    }

    private static CountDownLatch whenever(GuardedBackend guarded, CircuitBreaker.State state) {
        CountDownLatch reached = new CountDownLatch(1);
        guarded.onChange(
                change -> {
                    if (change.to() == state && change.from() != state) {
                        reached.countDown();
                    }
                },
                Runnable::run);
        return reached;
    }

    private static void await(CountDownLatch latch, String what) throws InterruptedException {
        if (!latch.await(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("waited in vain for this: " + what);
        }
    }
}
