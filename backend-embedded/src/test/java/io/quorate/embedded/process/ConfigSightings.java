package io.quorate.embedded.process;

import io.quorate.Quorate;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigWatcher;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Records the values that a watcher shows. All keys of the configuration always have the same value. */
final class ConfigSightings {

    static final String NAME = "shop";
    static final List<String> KEYS = List.of("a", "b/c", "d");

    private ConfigSightings() {}

    /** Reports each new snapshot. */
    static void watch(Quorate quorate, Consumer<String> output) {
        ConfigWatcher<String> watcher =
                ConfigWatcher.builder(NAME, ConfigSightings::valuesOf).start(quorate);
        watcher.onChange(change -> output.accept(
                "! seen " + change.after().revision() + " " + change.after().value()));
    }

    /** Returns the distinct values of the keys, with a dash for a missing one. */
    static String valuesOf(ConfigEntries entries) {
        return KEYS.stream()
                .map(key -> entries.text(key).orElse("-"))
                .distinct()
                .collect(Collectors.joining(","));
    }
}
