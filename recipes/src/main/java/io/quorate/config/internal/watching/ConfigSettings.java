package io.quorate.config.internal.watching;

import io.quorate.config.ConfigWatcher;
import io.quorate.config.RequestCounts;
import io.quorate.config.internal.binding.CheckedCodec;
import io.quorate.config.internal.storage.ConfigKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings of one watcher, as {@link ConfigWatcher.Builder} has collected and checked them. The builder documents
 * them.
 */
public record ConfigSettings<T>(
        String name,
        ConfigKeys keys,
        CheckedCodec<T> codec,
        Optional<Supplier<List<String>>> healthCheck,
        Optional<RequestCounts> requestCounts,
        Optional<Path> lastGoodFile,
        Duration fallbackDelay,
        boolean publishStatus,
        InstantSource clock) {}
