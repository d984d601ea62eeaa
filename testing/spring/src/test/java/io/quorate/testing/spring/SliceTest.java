package io.quorate.testing.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.LockBusyException;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.resilience4j.QuorateResilience4j;
import io.quorate.spring.Locked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.bean.override.convention.TestBean;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.RequestBuilder;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Each version of Spring Boot has one of the two annotations, and the JVM ignores the other. */
@org.springframework.boot.test.autoconfigure.web.servlet.WebMvcTest
@org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest
@AutoConfigureQuorate
@ContextConfiguration(classes = {SliceTest.Checkout.class, SliceTest.Stock.class, SliceTest.Breakers.class})
final class SliceTest {

    @RestController
    static class Checkout {

        @PostMapping("/orders/{id}")
        @Locked(value = "orders/#{#id}", waitTime = "0s")
        String pay(@PathVariable String id, LockLease lease) {
            return "held: " + lease.isHeld();
        }

        @ExceptionHandler
        ResponseEntity<String> busy(LockBusyException e) {
            return ResponseEntity.status(HttpStatus.CONFLICT).body("Try again later");
        }
    }

    static class Stock {
        @Locked("stock")
        void count() {}
    }

    /** A replaced bean has no proxy, which must not end the start. */
    @TestBean
    @Nullable
    Stock stock;

    static Stock stock() {
        return new Stock();
    }

    static class Breakers {
        @Bean
        CircuitBreakerRegistry registry() {
            return CircuitBreakerRegistry.ofDefaults();
        }
    }

    @Test
    void sliceSharesCircuitBreakers(@Autowired CircuitBreakerRegistry registry, @Autowired Quorate quorate) {
        assertThat(QuorateResilience4j.isShared(quorate, registry.circuitBreaker("bank")))
                .isTrue();
    }

    @RepeatedTest(2)
    void controllerRunsUnderItsLock(@Autowired MockMvc mvc, @Autowired Quorate quorate) throws Exception {
        RequestBuilder payment = MockMvcRequestBuilders.post("/orders/42");
        assertThat(mvc.perform(payment).andReturn().getResponse().getContentAsString())
                .isEqualTo("held: true");

        assertThat(quorate.lock("orders/42").tryAcquire()).isPresent();

        assertThat(mvc.perform(payment).andReturn().getResponse().getStatus()).isEqualTo(409);
    }

    @RepeatedTest(2)
    void openBreakerOfResilience4jDoesNotCarryOver(@Autowired CircuitBreakerRegistry registry) {
        CircuitBreaker post = registry.circuitBreaker("post");
        assertThat(post.getState()).isEqualTo(CircuitBreaker.State.CLOSED);
        post.transitionToOpenState();
    }
}
