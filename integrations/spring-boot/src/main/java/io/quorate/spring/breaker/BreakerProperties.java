package io.quorate.spring.breaker;

import static io.quorate.internal.Printable.printable;

import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.breaker.CircuitBreakerOptions.SlidingWindowType;
import io.quorate.breaker.internal.sharing.BreakerRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;

/**
 * The properties of circuit breakers. Binding fails if a value is out of range.
 *
 * @param defaults Default options of the breakers. If your code passes options for a breaker, they replace these
 *     defaults completely.
 * @param instances Options of individual breakers, by name. Each option overrides both the default and the value in
 *     your code, except that ignore-exceptions adds to the exceptions that are already ignored.
 */
@ConfigurationProperties(prefix = BreakerProperties.PREFIX, ignoreUnknownFields = false)
record BreakerProperties(
        @DefaultValue Options defaults, @DefaultValue Map<String, Options> instances)
        implements BreakerRegistry.Configuration {

    static final String PREFIX = "quorate.breakers";

    BreakerProperties {
        check("defaults", defaults);
        instances.forEach((name, options) -> check("instances." + name, options));
    }

    private static void check(String path, Options options) {
        try {
            options.applyTo(CircuitBreakerOptions.builder()).build();
        } catch (IllegalArgumentException e) {
            // Spring Boot prints only the root cause, which must therefore name the breaker.
            throw new IllegalArgumentException(printable(PREFIX + "." + path + ": " + e.getMessage()));
        }
    }

    /** Binds the current properties as strictly as Spring Boot does at the start. */
    static BreakerProperties of(Environment environment) {
        BindHandler strict = new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter());
        return Binder.get(environment).bindOrCreate(PREFIX, Bindable.of(BreakerProperties.class), strict);
    }

    /** Options from the code replace the defaults, as they do in the registry of Resilience4j. */
    @Override
    public CircuitBreakerOptions optionsOf(String name, @Nullable CircuitBreakerOptions ofCode) {
        CircuitBreakerOptions base = ofCode != null
                ? ofCode
                : defaults.applyTo(CircuitBreakerOptions.builder()).build();
        return named(name).map(own -> own.applyTo(base.toBuilder()).build()).orElse(base);
    }

    /** Returns the options of a name, or else those of a name that differs only in case and punctuation. */
    private Optional<Options> named(String name) {
        return Optional.ofNullable(instances.get(name))
                .or(() -> instances.keySet().stream()
                        .filter(key -> relaxed(key).equals(relaxed(name)))
                        .findFirst()
                        .map(instances::get));
    }

    /** Spring Boot drops punctuation from keys, Feign drops it from ids, and environment variables lose their case. */
    private static String relaxed(String name) {
        return name.replaceAll("[\\p{Punct} ]", "").toLowerCase(Locale.ROOT);
    }

    /**
     * The options that are set.
     *
     * @param enabled Whether the breaker counts and rejects calls. By default it does.
     * @param failureRateThreshold Percentage of failed calls at which the breaker opens. 50 by default.
     * @param consecutiveFailureThreshold Number of failures in a row at which the breaker opens, or 0 for never. 0 by
     *     default.
     * @param minimumNumberOfCalls Number of calls that the breaker must count before a percentage of failed or slow
     *     calls can open it. 20 by default.
     * @param slidingWindowType Whether the size of the sliding window is in calls or in seconds. In calls by default.
     * @param slidingWindowSize Size of the sliding window, in calls or seconds. Each instance computes its percentages
     *     from the calls in this window. 100 by default.
     * @param slowCallDurationThreshold Time after which a call counts as slow. By default no call does.
     * @param slowCallRateThreshold Percentage of slow calls at which the breaker opens. 50 by default.
     * @param waitDurationInOpenState How long the breaker stays open before it permits trial calls. 5 seconds by
     *     default.
     * @param permittedNumberOfCallsInHalfOpenState Maximum number of trial calls while the breaker is half open. 10 by
     *     default.
     * @param trialTimeout Time after which an unfinished trial call counts as a failure. 3 seconds by default.
     * @param recordExceptions Exceptions that count as failures, with their subclasses. By default all do.
     * @param ignoreExceptions Exceptions that count neither as failures nor as successes.
     */
    record Options(
            @Nullable Boolean enabled,
            @Nullable Double failureRateThreshold,
            @Nullable Integer consecutiveFailureThreshold,
            @Nullable Integer minimumNumberOfCalls,
            @Nullable SlidingWindowType slidingWindowType,
            @Nullable Integer slidingWindowSize,
            @Nullable Duration slowCallDurationThreshold,
            @Nullable Double slowCallRateThreshold,
            @Nullable Duration waitDurationInOpenState,
            @Nullable Integer permittedNumberOfCallsInHalfOpenState,
            @Nullable Duration trialTimeout,
            @DefaultValue List<Class<?>> recordExceptions,
            @DefaultValue List<Class<?>> ignoreExceptions) {

        CircuitBreakerOptions.Builder applyTo(CircuitBreakerOptions.Builder builder) {
            Optional.ofNullable(enabled).ifPresent(builder::enabled);
            Optional.ofNullable(failureRateThreshold).ifPresent(builder::failureRateThreshold);
            Optional.ofNullable(consecutiveFailureThreshold).ifPresent(builder::consecutiveFailureThreshold);
            Optional.ofNullable(minimumNumberOfCalls).ifPresent(builder::minimumNumberOfCalls);
            Optional.ofNullable(slidingWindowType).ifPresent(builder::slidingWindowType);
            Optional.ofNullable(slidingWindowSize).ifPresent(builder::slidingWindowSize);
            Optional.ofNullable(slowCallDurationThreshold).ifPresent(builder::slowCallDurationThreshold);
            Optional.ofNullable(slowCallRateThreshold).ifPresent(builder::slowCallRateThreshold);
            Optional.ofNullable(waitDurationInOpenState).ifPresent(builder::waitDurationInOpenState);
            Optional.ofNullable(permittedNumberOfCallsInHalfOpenState)
                    .ifPresent(builder::permittedNumberOfCallsInHalfOpenState);
            Optional.ofNullable(trialTimeout).ifPresent(builder::trialTimeout);

            if (!recordExceptions.isEmpty()) {
                builder.recordException(anyOf(recordExceptions));
            }
            if (!ignoreExceptions.isEmpty()) {
                builder.ignoreException(
                        anyOf(ignoreExceptions).or(builder.build().ignoreException()));
            }
            return builder;
        }

        private static Predicate<Throwable> anyOf(List<Class<?>> types) {
            for (Class<?> type : types) {
                if (!Throwable.class.isAssignableFrom(type)) {
                    throw new IllegalArgumentException(type.getName() + " is not an exception");
                }
            }
            return failure -> types.stream().anyMatch(type -> type.isInstance(failure));
        }
    }
}
