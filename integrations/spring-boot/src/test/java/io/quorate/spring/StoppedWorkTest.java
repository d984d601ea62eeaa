package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.lease.StoppableFuture;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Follows the lock guide's advice on {@link StoppableFuture}. The caller gives up during a booking, while a rival waits
 * for the lock. This test is here because it needs Reactor. The module {@code testing/kotlin} tests coroutines.
 */
final class StoppedWorkTest extends RecipeContract {

    enum Form {
        REACTOR,
        REACTOR_WITH_MAP,
        REACTOR_INSIDE_A_BREAKER,
        THEN_APPLY_WITH_OWN_ACTION,
        BALANCER_WITH_OWN_ACTION,
        THEN_APPLY_UNWRAPPED,
        BALANCER_UNWRAPPED,
        WRONG_THEN_APPLY_WITH_DEFAULT_ACTION,
        WRONG_BALANCER_WITH_DEFAULT_ACTION
    }

    private final Sinks.Empty<Void> bankReply = Sinks.empty();
    private final CompletableFuture<Void> upload = new CompletableFuture<>();

    private Quorate client;
    private ServiceBalancer balancer;
    private int storedBookings;
    private int bookings;
    private boolean isAborted;

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ZERO);
    }

    @BeforeEach
    void start() {
        client = open("client");
        ServiceRegistration.builder("bank", new Endpoint("localhost", 80))
                .drainTime(Duration.ZERO)
                .start(client);
        balancer = ServiceBalancer.builder("bank").start(client);
        settle();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "WRONG_.*")
    void recommendedFormLosesNoBooking(Form form) {
        giveUpDuringABooking(form);

        assertThat(storedBookings).isEqualTo(bookings);
        assertThat(isAborted).isEqualTo(form.name().endsWith("OWN_ACTION"));
        assertThat(bookings)
                .as("only Reactor drops the first booking")
                .isEqualTo(form.name().startsWith("REACTOR") ? 1 : 2);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "WRONG_.*")
    void formThatTheGuideWarnsOfLosesABooking(Form form) {
        giveUpDuringABooking(form);

        assertThat(bookings).isEqualTo(2);
        assertThat(storedBookings).isEqualTo(1);
    }

    /** The guide warns of this too: Reactor completes its future without waiting for the function. */
    @Test
    void saveInsideMapLosesABooking() {
        CompletableFuture<Void> inMap = new CompletableFuture<>();
        CompletableFuture<Integer> result = client.lock("seats")
                .callAsync(lease -> StoppableFuture.of(bankReply
                        .asMono()
                        .thenReturn(storedBookings)
                        .map(read -> {
                            inMap.complete(null);
                            return save(read);
                        })
                        .toFuture()));
        settle();
        inMap.thenRun(() -> giveUpBeforeARival(result));

        bankReply.tryEmitEmpty().orThrow();

        assertThat(bookings).isEqualTo(2);
        assertThat(storedBookings).isEqualTo(1);
    }

    private void giveUpDuringABooking(Form form) {
        CompletableFuture<?> result = client.lock("seats").callAsync(lease -> book(form));
        settle();

        CompletableFuture<?> rival = giveUpBeforeARival(result);
        boolean isWorkRunning = bankReply.currentSubscriberCount() > 0 || upload.getNumberOfDependents() > 0;
        assertThat(isWorkRunning && rival.isDone())
                .as("the rival got the lock while the work was running")
                .isEqualTo(form.name().startsWith("WRONG"));

        bankReply.tryEmitEmpty().orThrow();
        upload.complete(null);
        await(rival);
    }

    private CompletableFuture<?> giveUpBeforeARival(CompletableFuture<?> result) {
        CompletableFuture<?> rival =
                open("rival").lock("seats").callAsync(lease -> CompletableFuture.completedFuture(save(storedBookings)));
        result.cancel(true);
        settle();
        return rival;
    }

    private CompletableFuture<?> book(Form form) {
        int read = storedBookings;
        Mono<Integer> work = bankReply.asMono().then(Mono.fromSupplier(() -> save(read)));
        Runnable abort = () -> isAborted = true;
        return switch (form) {
            case REACTOR -> StoppableFuture.of(work.toFuture());
            case REACTOR_WITH_MAP ->
                StoppableFuture.of(work.map(String::valueOf).toFuture());
            case REACTOR_INSIDE_A_BREAKER ->
                StoppableFuture.of(client.circuitBreaker("bank").callAsync(work::toFuture));
            case THEN_APPLY_WITH_OWN_ACTION -> StoppableFuture.of(upload.thenApply(done -> save(read)), abort);
            case BALANCER_WITH_OWN_ACTION ->
                StoppableFuture.of(balancer.callAsync(endpoint -> upload.thenApply(done -> save(read))), abort);
            case THEN_APPLY_UNWRAPPED -> work.toFuture().thenApply(String::valueOf);
            case BALANCER_UNWRAPPED -> balancer.callAsync(endpoint -> work.toFuture());
            case WRONG_THEN_APPLY_WITH_DEFAULT_ACTION ->
                StoppableFuture.of(work.toFuture().thenApply(String::valueOf));
            case WRONG_BALANCER_WITH_DEFAULT_ACTION ->
                StoppableFuture.of(balancer.callAsync(endpoint -> work.toFuture()));
        };
    }

    private int save(int read) {
        storedBookings = read + 1;
        return ++bookings;
    }

    private void settle() {
        fixture().virtualTime().orElseThrow().advance(Duration.ofSeconds(1));
    }
}
