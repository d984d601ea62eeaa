package io.quorate.spring.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import io.quorate.Quorate;
import io.quorate.spring.LockBusyException;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.annotations.BareApplication;
import io.quorate.testing.junit.VirtualClient;
import io.quorate.testing.junit.VirtualEnsemble;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.AbstractIntegerAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** The default wait time and HTTP status of a busy lock. */
final class BusyLockTest {

    @RestController
    static class Orders {
        @GetMapping("/pay")
        @Locked(value = "orders", waitTime = "0s")
        String pay() {
            return "paid";
        }

        @GetMapping("/ship")
        @Locked(value = "orders", waitTime = "0s")
        CompletableFuture<String> ship() {
            return CompletableFuture.completedFuture("shipped");
        }

        @Locked("orders")
        CompletableFuture<String> count() {
            return CompletableFuture.completedFuture("counted");
        }
    }

    @RestControllerAdvice
    static class Handler {
        @ExceptionHandler
        ResponseEntity<Void> busy(LockBusyException e) {
            return ResponseEntity.status(HttpStatus.LOCKED).build();
        }
    }

    @Test
    void httpCallerGets409UnlessAHandlerDecides() throws Exception {
        try (BareApplication application = new BareApplication(Orders.class).started()) {
            assertThat(application.quorate().lock("orders").tryAcquire()).isPresent();
            Orders orders = application.getBean(Orders.class);

            MockMvcBuilders.standaloneSetup(orders).build().perform(get("/pay")).andExpect(status().is(409));
            MockMvcBuilders.standaloneSetup(orders)
                    .setControllerAdvice(new Handler())
                    .build()
                    .perform(get("/pay"))
                    .andExpect(status().is(423));
            assertStatus(WebTestClient.bindToController(orders)).isEqualTo(409);
            assertStatus(WebTestClient.bindToController(orders).controllerAdvice(new Handler()))
                    .isEqualTo(423);
        }
    }

    private static AbstractIntegerAssert<?> assertStatus(WebTestClient.ControllerSpec server) {
        return assertThat(server.build()
                .get()
                .uri("/ship")
                .exchange()
                .returnResult(String.class)
                .getStatus()
                .value());
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 15, 40})
    void defaultWaitOutlastsACrashedHolderAndEnds(int sessionSeconds) {
        Duration timeout = Duration.ofSeconds(sessionSeconds);
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1);
                BareApplication application = new BareApplication(Orders.class)) {
            VirtualClient holder = ensemble.client("holder");
            application.with("quorate.session-timeout", timeout.toString()).startedOn(ensemble.client("shop"));
            Quorate other = holder.builder().sessionTimeout(timeout).openLazily(holder.backend());
            other.lock("orders").runAsync(timeout, lease -> new CompletableFuture<>());
            ensemble.clock().advance(Duration.ofSeconds(1));

            CompletableFuture<String> refused =
                    application.getBean(Orders.class).count();
            ensemble.clock().advance(timeout.plusSeconds(6));
            assertThatThrownBy(() -> refused.getNow("waits")).hasCauseInstanceOf(LockBusyException.class);

            holder.kill();
            CompletableFuture<String> served = application.getBean(Orders.class).count();
            ensemble.clock().advance(timeout.plusSeconds(6));
            assertThat(served).isCompletedWithValue("counted");
        }
    }
}
