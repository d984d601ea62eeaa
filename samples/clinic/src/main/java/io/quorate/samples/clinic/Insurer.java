package io.quorate.samples.clinic;

import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Service;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/** Calls another company's service. All instances share the circuit breaker. */
@Service
class Insurer {

    private final RestClient http;

    Insurer(@Value("${clinic.insurer-url}") String url) {
        http = RestClient.create(url);
    }

    @CircuitBreaker(name = "insurer", fallbackMethod = "unknown")
    public @Nullable String coverOf(long ownerId) {
        return http.get().uri("/cover/{id}", ownerId).retrieve().body(String.class);
    }

    String unknown(RestClientException failure) {
        return "unknown: the call failed";
    }

    String unknown(CallNotPermittedException rejected) {
        return "unknown: the breaker is open";
    }
}
