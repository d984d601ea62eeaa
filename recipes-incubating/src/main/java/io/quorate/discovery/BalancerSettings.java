package io.quorate.discovery;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/** The values of a {@link ServiceBalancer.Builder} at the start of one balancer. */
record BalancerSettings(
        Optional<String> zone,
        int failuresToEject,
        Duration ejectionTime,
        Predicate<? super Throwable> failureException,
        Optional<Path> lastGoodFile,
        Duration fallbackDelay) {}
