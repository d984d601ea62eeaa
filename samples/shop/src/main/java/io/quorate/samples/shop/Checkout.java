package io.quorate.samples.shop;

import io.quorate.Quorate;
import io.quorate.config.ConfigWatcher;
import io.quorate.lease.LockLease;
import io.quorate.spring.ClusterScheduled;
import java.io.IOException;
import java.util.Optional;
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
    private final Quorate quorate;
    private final ConfigWatcher<Prices> prices;
    private final AtomicInteger paid = new AtomicInteger();

    Checkout(Bank bank, Quorate quorate, ConfigWatcher<Prices> prices) {
        this.bank = bank;
        this.quorate = quorate;
        this.prices = prices;
    }

    @PostMapping("/orders/{id}/payment")
    ResponseEntity<String> pay(@PathVariable String id) throws IOException, InterruptedException {
        Optional<LockLease> lock = quorate.lock("orders/" + id).tryAcquire();
        if (lock.isEmpty()) {
            return ResponseEntity.status(HttpStatus.CONFLICT).body("Another request is paying order " + id);
        }
        try (LockLease lease = lock.get()) {
            String receipt = bank.pay(id, prices.current().value().order(), lease.token());
            paid.incrementAndGet();
            return ResponseEntity.ok(receipt);
        }
    }

    @ClusterScheduled(name = "report", every = "10s")
    void report() {
        log.info("This instance has taken {} payments", paid);
    }
}
