package io.quorate.samples.guide;

import io.quorate.lease.LockLease;
import io.quorate.spring.Locked;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Packs each order in one request at a time, across all instances. */
@SpringBootApplication
@RestController
public class OrdersApplication {

    public static void main(String[] args) {
        SpringApplication.run(OrdersApplication.class, args);
    }

    @PostMapping("/orders/{id}")
    @Locked("orders/#{#id}")
    String pack(@PathVariable String id, LockLease lease) {
        return "Packed order " + id + " under token " + lease.token();
    }
}
