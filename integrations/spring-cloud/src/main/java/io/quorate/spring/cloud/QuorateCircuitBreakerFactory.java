package io.quorate.spring.cloud;

import static java.util.Objects.requireNonNull;

import io.quorate.Incubating;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.spring.breaker.CircuitBreakers;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.ConfigBuilder;

/**
 * Creates Spring Cloud's circuit breakers on breakers that all instances share. Configure it with properties, or with
 * beans of type {@code Customizer<QuorateCircuitBreakerFactory>}.
 *
 * <p>A call and its fallback run on the caller's thread, without a time limit. The fallback receives the exception of
 * the call, or a {@link io.quorate.breaker.CircuitBreakerOpenException} if the call was rejected. An {@link Error}
 * reaches the caller instead. Safe for use by many threads.
 */
@Incubating
public final class QuorateCircuitBreakerFactory
        extends CircuitBreakerFactory<CircuitBreakerOptions, QuorateCircuitBreakerFactory.Builder> {

    private final CircuitBreakers breakers;

    QuorateCircuitBreakerFactory(CircuitBreakers breakers) {
        this.breakers = breakers;
    }

    /** Returns the breaker of an id, which may be any text. Does not wait for the backend. */
    @Override
    public CircuitBreaker create(String id) {
        return new Shared(breakers.get(id));
    }

    /** Returns the breaker of an id. It inherits the settings of the group, but has its own state. */
    @Override
    public CircuitBreaker create(String id, String groupName) {
        return new Shared(breakers.get(id, groupName));
    }

    /** Sets the options to which all other settings apply. The function runs again whenever settings change. */
    @Override
    public void configureDefault(Function<String, CircuitBreakerOptions> defaults) {
        breakers.customizeAll(requireNonNull(defaults, "defaults"));
    }

    /**
     * Changes options of the given breakers or groups. Their own properties take precedence. The consumer runs again
     * whenever settings change.
     *
     * @throws IllegalArgumentException if an option is out of range
     */
    @Override
    public void configure(Consumer<Builder> consumer, String... ids) {
        // Builds the options once, so that a mistake shows now instead of at the first call.
        super.configure(consumer, ids);
        for (String id : ids) {
            breakers.customize(id, options -> consumer.accept(new Builder(options)));
        }
    }

    @Override
    protected Builder configBuilder(String id) {
        return new Builder(CircuitBreakerOptions.builder());
    }

    /** Gives a customizer access to the options of a breaker. Not thread-safe. */
    public static final class Builder implements ConfigBuilder<CircuitBreakerOptions> {

        private final CircuitBreakerOptions.Builder options;

        private Builder(CircuitBreakerOptions.Builder options) {
            this.options = options;
        }

        /** Returns the options to change. */
        public CircuitBreakerOptions.Builder options() {
            return options;
        }

        @Override
        public CircuitBreakerOptions build() {
            return options.build();
        }
    }

    private record Shared(io.quorate.breaker.CircuitBreaker breaker) implements CircuitBreaker {

        @Override
        public <T> T run(Supplier<T> call, Function<Throwable, T> fallback) {
            try {
                return breaker.execute(call::get);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return fallback.apply(e);
            } catch (Exception e) {
                return fallback.apply(e);
            }
        }
    }
}
