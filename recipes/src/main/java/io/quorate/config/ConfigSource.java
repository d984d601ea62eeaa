package io.quorate.config;

import io.quorate.config.ConfigSnapshot.Origin;
import java.util.List;

/**
 * A state of a configuration that was read from the backend or from the last good file, and is not yet decoded.
 *
 * @param problems the reasons why the state cannot be read; it then has no entries
 * @param mayBeEmpty whether a publisher has chosen to remove all keys, if there are none
 */
record ConfigSource(ConfigPublisher.Content content, Origin origin, List<String> problems, boolean mayBeEmpty) {

    /** Stands in for the backend's state until it arrives, because an override file alone may be enough. */
    static final ConfigSource NONE =
            new ConfigSource(new ConfigPublisher.Content(0, ConfigEntries.EMPTY), Origin.BACKEND);

    ConfigSource(ConfigPublisher.Content content, Origin origin) {
        this(content, origin, List.of(), false);
    }

    long revision() {
        return content.revision();
    }

    ConfigEntries entries() {
        return content.entries();
    }

    boolean hasTheContentOf(ConfigSource other) {
        return content.equals(other.content) && problems.equals(other.problems);
    }
}
