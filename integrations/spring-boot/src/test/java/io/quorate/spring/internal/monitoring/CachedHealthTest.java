package io.quorate.spring.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.spi.Backend;
import io.quorate.testing.junit.VirtualClient;
import io.quorate.testing.junit.VirtualEnsemble;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;

final class CachedHealthTest {

    @Test
    void healthIsAskedAgainAfterFiveSeconds() throws InterruptedException {
        AtomicLong now = new AtomicLong();
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                Quorate quorate = Quorate.open(ensemble.backend())) {
            CachedHealth health = new CachedHealth(quorate, List.of(), now::get);
            assertThat(health.report().isUp()).isTrue();
            ensemble.kill(1);

            now.addAndGet(TimeUnit.SECONDS.toNanos(5) - 1);
            assertThat(health.report().isUp()).isTrue();
            await().until(() ->
                    !new CachedHealth(quorate, List.of(), now::get).report().isUp());
            now.incrementAndGet();
            assertThat(health.report().isUp()).isFalse();
            // Closing a client without a quorum takes seconds.
            ensemble.start(1);
        }
    }

    @Test
    void clientWithoutAConnectionWaitsOnlyBriefly() {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1)) {
            VirtualClient client = ensemble.client("shop");
            ProxyFactory silent = new ProxyFactory(client.backend());
            silent.addAdvice((MethodInterceptor) call -> call.getMethod().getReturnType() == CompletableFuture.class
                    ? new CompletableFuture<>()
                    : call.proceed());
            Quorate quorate = client.builder().openLazily((Backend) silent.getProxy());
            assertThat(new CachedHealth(quorate, List.of(), () -> 0).report().details())
                    .containsEntry("error", "no answer within 500 ms");
        }
    }
}
