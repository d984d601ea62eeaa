package io.quorate.samples.shop;

import io.quorate.lease.LockLease;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.Locked;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Takes payments, and reports them at fixed times. */
@RestController
class Checkout {

    private static final Logger log = LoggerFactory.getLogger(Checkout.class);

    private final Bank bank;
    private final Prices prices;
    private final AtomicInteger paid = new AtomicInteger();

    Checkout(Bank bank, Prices prices) {
        this.bank = bank;
        this.prices = prices;
    }

    @PostMapping("/orders/{id}/payment")
    @Locked(value = "orders/#{#id}", waitTime = "0s", fallback = "busy")
    ResponseEntity<String> pay(@PathVariable String id, LockLease lease) {
        String receipt = bank.pay(id, prices.getOrder(), lease.token());
        paid.incrementAndGet();
        return ResponseEntity.ok(receipt);
    }

    ResponseEntity<String> busy(String id) {
        return ResponseEntity.status(HttpStatus.CONFLICT).body("Another request is paying order " + id);
    }

    @ClusterScheduled(name = "report", every = "10s")
    void report() {
        log.info("This instance has taken {} payments", paid);
    }
}
