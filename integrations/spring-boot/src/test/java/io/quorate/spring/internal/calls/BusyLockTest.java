package io.quorate.spring.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import io.quorate.LockBusyException;
import io.quorate.Quorate;
import io.quorate.spring.Locked;
import io.quorate.spring.autoconfigure.QuorateAnnotationsAutoConfiguration;
import io.quorate.spring.internal.annotations.BareApplication;
import io.quorate.testing.junit.VirtualClient;
import io.quorate.testing.junit.VirtualEnsemble;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.reactive.config.DelegatingWebFluxConfiguration;
import org.springframework.web.servlet.config.annotation.DelegatingWebMvcConfiguration;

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

    @RestControllerAdvice
    static class CatchAll {
        @ExceptionHandler
        ResponseEntity<Void> any(Exception e) {
            return ResponseEntity.status(e instanceof LockBusyException ? HttpStatus.GONE : HttpStatus.BAD_GATEWAY)
                    .build();
        }
    }

    @RestController
    static class Plain {
        private final Quorate quorate;

        Plain(Quorate quorate) {
            this.quorate = quorate;
        }

        @GetMapping("/plain")
        String plain() throws InterruptedException {
            return quorate.lock("orders").call(Duration.ZERO, lease -> "done");
        }

        @GetMapping("/wrapped")
        String wrapped() {
            throw new IllegalStateException(new LockBusyException("orders", Duration.ZERO));
        }
    }

    static Stream<Arguments> handlers() {
        return Stream.of(
                Arguments.of(Object.class, 409, 409),
                Arguments.of(Handler.class, 423, 423),
                Arguments.of(CatchAll.class, 410, 502));
    }

    @ParameterizedTest
    @MethodSource("handlers")
    void httpCallerGets409UnlessAHandlerDecides(Class<?> handler, int expected, int ifWrapped) throws Exception {
        try (BareApplication application = new BareApplication(Orders.class).started()) {
            assertThat(application.quorate().lock("orders").tryAcquire()).isPresent();
            Class<?> status = Class.forName("io.quorate.spring.autoconfigure.BusyLockStatus");
            assertThat(QuorateAnnotationsAutoConfiguration.class
                            .getAnnotation(Import.class)
                            .value())
                    .contains(status);
            Orders orders = application.getBean(Orders.class);

            new WebApplicationContextRunner()
                    .withUserConfiguration(DelegatingWebMvcConfiguration.class, handler, status)
                    .withBean(Orders.class, () -> orders)
                    .withBean(Plain.class, application.quorate())
                    .run(context -> {
                        MockMvc mvc =
                                MockMvcBuilders.webAppContextSetup(context).build();
                        mvc.perform(get("/pay")).andExpect(status().is(expected));
                        mvc.perform(get("/plain")).andExpect(status().is(expected));
                        mvc.perform(get("/wrapped")).andExpect(status().is(ifWrapped));
                    });
            new ReactiveWebApplicationContextRunner()
                    .withUserConfiguration(DelegatingWebFluxConfiguration.class, handler, status)
                    .withBean(Orders.class, () -> orders)
                    .withBean(Plain.class, application.quorate())
                    .run(context -> {
                        WebTestClient web = WebTestClient.bindToApplicationContext(context)
                                .configureClient()
                                .responseTimeout(BareApplication.LIMIT)
                                .build();
                        assertThat(statusOf(web, "/ship")).isEqualTo(expected);
                        assertThat(statusOf(web, "/plain")).isEqualTo(expected);
                    });
        }
    }

    /** Avoids {@code expectStatus}, whose signatures differ between Spring 6 and 7. */
    private static int statusOf(WebTestClient web, String path) {
        return web.get()
                .uri(path)
                .exchange()
                .returnResult(String.class)
                .getStatus()
                .value();
    }

    static class Nested {
        @Locked(value = "a", fallback = "skip")
        void blocking(LockBusyException inner) {
            throw inner;
        }

        @Locked(value = "a", fallback = "skipLater")
        CompletableFuture<String> later(LockBusyException inner) {
            return CompletableFuture.failedFuture(inner);
        }

        void skip(LockBusyException inner) {}

        CompletableFuture<String> skipLater(LockBusyException inner) {
            return CompletableFuture.completedFuture("skipped");
        }
    }

    @Test
    void busyLockInsideTheMethodRunsNoFallback() {
        try (BareApplication application = new BareApplication(Nested.class).started()) {
            Nested nested = application.getBean(Nested.class);
            LockBusyException inner = new LockBusyException("a", Duration.ZERO);

            assertThatThrownBy(() -> nested.blocking(inner)).isSameAs(inner);
            assertThatThrownBy(() -> nested.later(inner).join()).cause().isSameAs(inner);
        }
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
            other.lock("orders").callAsync(timeout, lease -> new CompletableFuture<>());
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
