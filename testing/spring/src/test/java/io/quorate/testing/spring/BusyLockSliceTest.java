package io.quorate.testing.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;

import io.quorate.Quorate;
import io.quorate.spring.Locked;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.MvcResult;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs the guide's test of a busy lock. Unlike in {@link SliceTest}, the controller has no exception handler. */
@org.springframework.boot.test.autoconfigure.web.servlet.WebMvcTest
@org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest
@AutoConfigureQuorate
@ContextConfiguration(classes = BusyLockSliceTest.Orders.class)
final class BusyLockSliceTest {

    @RestController
    static class Orders {

        @PostMapping("/orders/{id}")
        @Locked(value = "orders/#{#id}", waitTime = "0s")
        String pack(@PathVariable String id) {
            return "Packed order " + id;
        }
    }

    @Test
    void busyLockIsAConflict(@Autowired MockMvc mvc, @Autowired Quorate quorate) throws Exception {
        assertThat(quorate.lock("orders/42").tryAcquire()).isPresent(); // Quorate frees the lock after the test.

        MvcResult result = mvc.perform(post("/orders/42")).andReturn();

        assertThat(result.getResponse().getStatus()).isEqualTo(409);
    }
}
