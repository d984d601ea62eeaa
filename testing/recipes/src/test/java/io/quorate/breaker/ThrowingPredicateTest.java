package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.ThrowingOnce;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each kind of user code around a breaker throws once, at a random moment. The breaker continues to work. */
final class ThrowingPredicateTest {

    private static final int SEEDS = 25;

    private enum UserCode {
        RECORD_EXCEPTION,
        IGNORE_EXCEPTION,
        RECORD_RESULT,
        LISTENER
    }

    @ParameterizedTest
    @EnumSource
    void breakerOpensAndClosesAfterUserCodeThrew(UserCode code) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            ModelFixture model = new ModelFixture(seed, Duration.ofMillis(seed % 4));
            RandomGenerator random = model.time().random();
            ThrowingOnce fault = new ThrowingOnce(random.nextInt(50), random);
            Quorate client = model.await(Quorate.builder()
                    .sessionTimeout(model.sessionTimeout())
                    .callbackExecutor(model.time().newEventLoop("callbacks"))
                    .openAsync(model.backend()));
            CircuitBreaker breaker = CircuitBreaker.of(client, "payments", config(code, fault));
            breaker.onChange(change -> at(UserCode.LISTENER, code, fault));
            boolean[] healthy = {true};
            for (int round = 0; round < 3; round++) {
                healthy[0] = !healthy[0];
                CircuitBreaker.State expected = healthy[0] ? CircuitBreaker.State.CLOSED : CircuitBreaker.State.OPEN;
                while (breaker.view().state() != expected) {
                    call(breaker, healthy[0], random);
                    model.time().advance(Duration.ofMillis(20));
                }
            }
            assertThat(model.time().uncaught()).isEmpty();
            model.await(client.closeAsync());
            model.close();
        }
    }

    private static CircuitBreakerOptions config(UserCode code, ThrowingOnce fault) {
        return CircuitBreakerOptions.builder()
                .waitDurationInOpenState(Duration.ofSeconds(1))
                .probeTimeout(Duration.ofHours(1))
                .permittedNumberOfCallsInHalfOpenState(1)
                .recordException(failure -> {
                    at(UserCode.RECORD_EXCEPTION, code, fault);
                    return true;
                })
                .ignoreException(failure -> {
                    at(UserCode.IGNORE_EXCEPTION, code, fault);
                    return false;
                })
                .recordResult(result -> {
                    at(UserCode.RECORD_RESULT, code, fault);
                    return "503".equals(result);
                })
                .build();
    }

    private static void at(UserCode here, UserCode code, ThrowingOnce fault) {
        if (here == code) {
            fault.pass();
        }
    }

    /**
     * Makes a call in one of the ways that there are. Its own outcome reaches the caller, whatever a predicate throws.
     */
    private static void call(CircuitBreaker breaker, boolean healthy, RandomGenerator random) {
        IOException down = new IOException("down");
        boolean returns = healthy || random.nextBoolean();
        String status = healthy ? "200" : "503";
        CompletableFuture<String> called = new CompletableFuture<>();
        if (random.nextBoolean()) {
            called = breaker.executeAsync(
                    () -> returns ? CompletableFuture.completedFuture(status) : CompletableFuture.failedFuture(down));
        } else {
            try {
                called.complete(breaker.execute(() -> {
                    if (returns) {
                        return status;
                    }
                    throw down;
                }));
            } catch (Exception e) {
                called.completeExceptionally(e);
            }
        }
        Throwable failure = called.handle((result, thrown) -> thrown).join();
        if (!(failure instanceof CircuitBreakerOpenException)) {
            assertThat(Optional.ofNullable(failure)).isEqualTo(returns ? Optional.empty() : Optional.of(down));
        }
    }
}
