package io.quorate.config;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/** The values of a {@link ConfigWatcher.Builder}, which documents them. */
record ConfigSettings<T>(
        String name,
        ConfigKeys keys,
        CheckedCodec<T> codec,
        boolean singleEntry,
        Optional<Path> lastGoodFile,
        Optional<Path> overrideFile,
        Duration overridePollInterval,
        Duration fallbackDelay,
        boolean publishStatus,
        InstantSource clock) {}
