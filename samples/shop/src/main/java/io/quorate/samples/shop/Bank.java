package io.quorate.samples.shop;

import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClient;
import org.springframework.web.server.ResponseStatusException;

/** Collects the money. A shop without a bank only pretends to. */
@Component
class Bank {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final RestClient client;
    private final String url;
    private final CircuitBreaker breaker;

    Bank(@Value("${shop.bank:}") String url, CircuitBreakerFactory<?, ?> breakers) {
        JdkClientHttpRequestFactory requests = new JdkClientHttpRequestFactory();
        requests.setReadTimeout(TIMEOUT);
        this.client = RestClient.builder().requestFactory(requests).build();
        this.url = url;
        this.breaker = breakers.create("bank");
    }

    /**
     * Pays an order.
     *
     * @param token increases with each attempt, so that the bank can refuse an attempt that was overtaken
     */
    String pay(String order, int amount, long token) {
        if (url.isEmpty()) {
            return "Order " + order + " is paid: " + amount + " EUR";
        }
        return breaker.run(() -> send(amount, token), failure -> {
            throw new ResponseStatusException(HttpStatus.SERVICE_UNAVAILABLE, "The bank is not available", failure);
        });
    }

    private String send(int amount, long token) {
        String receipt = client.get()
                .uri(url + "?amount={amount}&token={token}", amount, token)
                .retrieve()
                .body(String.class);
        return receipt == null ? "" : receipt;
    }
}
