package io.quorate.spring.internal.imports;

import static io.quorate.internal.Printable.printable;

import io.quorate.config.ConfigCodec.KeyReport;
import io.quorate.config.InvalidConfigException;
import io.quorate.spring.internal.client.StartException;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the <i>foreign</i> placeholders of a revision: those that refer to a property that the import does not allow.
 * With such a placeholder, a publisher could copy a secret into an allowed key.
 *
 * <p>The revision may be the one that the application is meant to run, with only {@code placeholders=true} missing. So
 * neither an older revision nor the defaults may replace it. An object of this class remembers the refusal for one
 * watcher, and fails the startup. Thread-safe.
 */
final class ForeignPlaceholders {

    private static final String PROBLEM = "a placeholder refers to a property that the import does not allow";

    /** The start of a placeholder whose name is not built from other placeholders. */
    private static final Pattern FIXED_NAME = Pattern.compile("\\$\\{([^:${}]++)[:}]");

    /** Does not name the foreign property, because a nested placeholder can build that name from a secret. */
    static final class Refusal extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final String location;
        private final String key;

        private Refusal(ImportLocation location, String key) {
            super(printable(key) + ": " + PROBLEM + "; remove it, or add placeholders=true to the import");
            this.location = location.toString();
            this.key = key;
        }
    }

    private volatile @Nullable Refusal last;

    /** Refuses the foreign names in a published string, also those in a default that is not needed at present. */
    static void refuseIn(String text, ImportLocation location, String key) {
        int end = text.lastIndexOf('}') + 1;
        for (Matcher name = FIXED_NAME.matcher(text).region(0, end); name.find(); ) {
            refuse(name.group(1), location, key);
        }
    }

    /** Refuses a foreign name, even if no source has that property: another instance or a later source may have it. */
    static void refuse(String name, ImportLocation location, String key) {
        if (!location.allowsPlaceholderFor(name)) {
            throw new Refusal(location, key);
        }
    }

    /**
     * Reads a revision for the watcher.
     *
     * @throws InvalidConfigException if the revision has a foreign placeholder
     */
    <T> T read(Supplier<T> revision, KeyReport report) {
        try {
            return revision.get();
        } catch (Refusal e) {
            last = e;
            report.forbidFallback();
            throw new InvalidConfigException(String.valueOf(e.getMessage()));
        }
    }

    /** Fails the startup if a revision had a foreign placeholder. Call it if the watcher has found no valid one. */
    void failStartupIfFound() {
        Refusal refusal = last;
        if (refusal != null) {
            throw new StartException(
                    "The import " + refusal.location + " cannot set " + refusal.key + ": " + PROBLEM + ".",
                    "Add placeholders=true to the import if its publishers may read every property, including"
                            + " passwords. Otherwise publish the key without that placeholder.",
                    null);
        }
    }
}
