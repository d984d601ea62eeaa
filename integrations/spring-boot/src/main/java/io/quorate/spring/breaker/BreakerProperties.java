package io.quorate.spring.breaker;

import static io.quorate.internal.Printable.printable;

import io.quorate.breaker.CircuitBreakerOptions;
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
 * @param defaults Options of all breakers.
 * @param instances Options by the name of a breaker, which take precedence over the defaults.
 */
@ConfigurationProperties(prefix = BreakerProperties.PREFIX, ignoreUnknownFields = false)
record BreakerProperties(
        @DefaultValue Options defaults, @DefaultValue Map<String, Options> instances) {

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

    /** Returns the options of a name, or else those of a name that differs only in case and punctuation. */
    Optional<Options> named(String name) {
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
     * @param requestVolumeThreshold Calls of all instances in the rolling window before the ratios count. 20 by
     *     default.
     * @param failureRatio Share of failures at which the breaker opens, above 0 and at most 1. 0.5 by default.
     * @param minimumResponseTime Time after which a call counts as slow. By default no call does.
     * @param slowRatio Share of slow calls at which the breaker opens. 0.5 by default.
     * @param openCircuitDuration Time until the first probes. 5 seconds by default.
     * @param sleepWindow Pause after a round of probes that failed. 5 seconds by default.
     * @param permittedProbes Probes of the whole cluster in one round, 1 to 60. 3 by default.
     * @param probeTimeout Time after which a probe has failed. 10 seconds by default.
     * @param rollingWindow Time for which a call counts, 2 seconds to 5 minutes. 10 seconds by default.
     * @param minimumVotingInstances Instances that must exceed a ratio before the breaker opens for all. By default the
     *     majority.
     * @param failureExceptions Exceptions that count as failures, with their subclasses. By default all do.
     * @param ignoredExceptions Exceptions that do not count at all, in addition to interrupts and cancellations.
     */
    record Options(
            @Nullable Boolean enabled,
            @Nullable Integer requestVolumeThreshold,
            @Nullable Double failureRatio,
            @Nullable Duration minimumResponseTime,
            @Nullable Double slowRatio,
            @Nullable Duration openCircuitDuration,
            @Nullable Duration sleepWindow,
            @Nullable Integer permittedProbes,
            @Nullable Duration probeTimeout,
            @Nullable Duration rollingWindow,
            @Nullable Integer minimumVotingInstances,
            @DefaultValue List<Class<?>> failureExceptions,
            @DefaultValue List<Class<?>> ignoredExceptions) {

        CircuitBreakerOptions.Builder applyTo(CircuitBreakerOptions.Builder builder) {
            Optional.ofNullable(enabled).ifPresent(builder::enabled);
            Optional.ofNullable(requestVolumeThreshold).ifPresent(builder::requestVolumeThreshold);
            Optional.ofNullable(failureRatio).ifPresent(builder::failureRatio);
            Optional.ofNullable(minimumResponseTime).ifPresent(builder::minimumResponseTime);
            Optional.ofNullable(slowRatio).ifPresent(builder::slowRatio);
            Optional.ofNullable(openCircuitDuration).ifPresent(builder::openCircuitDuration);
            Optional.ofNullable(sleepWindow).ifPresent(builder::sleepWindow);
            Optional.ofNullable(permittedProbes).ifPresent(builder::permittedProbes);
            Optional.ofNullable(probeTimeout).ifPresent(builder::probeTimeout);
            Optional.ofNullable(rollingWindow).ifPresent(builder::rollingWindow);
            Optional.ofNullable(minimumVotingInstances).ifPresent(builder::minimumVotingInstances);

            if (!failureExceptions.isEmpty()) {
                builder.failureException(anyOf(failureExceptions));
            }
            if (!ignoredExceptions.isEmpty()) {
                builder.ignoredException(
                        anyOf(ignoredExceptions).or(builder.build().ignoredException()));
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
