package io.quorate.breaker;

import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.InvalidConfigException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The options of a circuit breaker that have a text form. Each is empty unless it is set. */
record TextOptions(
        Optional<Boolean> enabled,
        Optional<Integer> requestVolumeThreshold,
        Optional<Double> failureRatio,
        Optional<Duration> minimumResponseTime,
        Optional<Double> slowRatio,
        Optional<Duration> openCircuitDuration,
        Optional<Duration> sleepWindow,
        Optional<Integer> permittedProbes,
        Optional<Duration> probeTimeout,
        Optional<Duration> rollingWindow,
        Optional<Integer> minimumVotingInstances) {

    static final ConfigCodec<TextOptions> CODEC = ConfigCodec.ofRecord(TextOptions.class);

    /** Sets the options that the entries name, and adds a problem for each entry that cannot be read. */
    static void read(ConfigEntries entries, CircuitBreakerOptions.Builder builder, List<String> problems) {
        try {
            CODEC.decode(entries).applyTo(builder);
        } catch (InvalidConfigException e) {
            problems.addAll(e.problems());
            if (entries.size() > 1) {
                // The builder checks the ranges of the others, so that all mistakes are reported at once.
                entries.asMap()
                        .forEach(
                                (key, value) -> read(ConfigEntries.of(Map.of(key, value)), builder, new ArrayList<>()));
            }
        }
    }

    private void applyTo(CircuitBreakerOptions.Builder builder) {
        enabled.ifPresent(builder::enabled);
        requestVolumeThreshold.ifPresent(builder::requestVolumeThreshold);
        failureRatio.ifPresent(builder::failureRatio);
        minimumResponseTime.ifPresent(builder::minimumResponseTime);
        slowRatio.ifPresent(builder::slowRatio);
        openCircuitDuration.ifPresent(builder::openCircuitDuration);
        sleepWindow.ifPresent(builder::sleepWindow);
        permittedProbes.ifPresent(builder::permittedProbes);
        probeTimeout.ifPresent(builder::probeTimeout);
        rollingWindow.ifPresent(builder::rollingWindow);
        minimumVotingInstances.ifPresent(builder::minimumVotingInstances);
    }
}
