package io.quorate.config.jackson;

import io.quorate.Bytes;
import io.quorate.config.ConfigEntries;
import io.quorate.config.InvalidConfigException;

/** The code that the codecs for both versions of Jackson share. */
final class Documents {

    private Documents() {}

    /**
     * Returns the document that a configuration consists of.
     *
     * @throws InvalidConfigException if there is more than one entry, or none
     */
    static Bytes only(ConfigEntries entries) {
        if (entries.size() != 1) {
            throw new InvalidConfigException("one document is expected, in one entry, but there are " + entries.keys());
        }
        return entries.asMap().values().iterator().next();
    }

    /** Describes an error of the parser without its message, which may repeat a value. */
    static String syntaxError(Throwable error) {
        return String.valueOf(error.getMessage()).startsWith("Duplicate ") ? "a key occurs twice" : "malformed";
    }
}
