package io.quorate.config;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.config.internal.PortableConfig;
import io.quorate.internal.PlainText;
import io.quorate.recipe.Fields;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of the root of a published configuration.
 *
 * @param number the number of publishes so far
 * @param slot the child of the root that contains the keys; {@link #IN_PLACE} for the root itself
 * @param author the author of the last publish
 * @param comment the author's reason
 * @param restoredRevision the revision of the publish if the root comes from a backup, and so has another one; else 0
 * @param isEmpty whether the publish has removed all keys. Watchers refuse a configuration that is empty otherwise
 */
record Head(long number, String slot, String author, String comment, long restoredRevision, boolean isEmpty) {

    /** The slot of a configuration whose keys are directly below the root. */
    static final String IN_PLACE = ".";

    /** The head of a configuration that was never published. */
    static final Head NONE = new Head(0, IN_PLACE, "", "");

    private static final String HEADING = PortableConfig.HEAD;
    private static final Pattern ANY_VERSION = Pattern.compile("quorate configuration (\\d+)");
    private static final Pattern SLOT = Pattern.compile("\\.|\\.\\d{12,18}-[\\w.-]{1,64}");

    Head(long number, String slot, String author, String comment) {
        this(number, slot, author, comment, 0, false);
    }

    Bytes format() {
        Fields fields = new Fields()
                .put("number", number)
                .put("slot", slot)
                .put("author", author)
                .put("comment", comment);
        if (isEmpty) {
            fields.put("empty", 1);
        }
        return (restoredRevision == 0 ? fields : fields.put("revision", restoredRevision)).format(HEADING);
    }

    /**
     * Reads the value of a root; empty if no publisher has written it.
     *
     * @throws InvalidConfigException if a newer version has written it or it is damaged, because the current slot is
     *     unknown then
     */
    static Optional<Head> parse(Key root, Bytes value) {
        String heading = PlainText.of(value.toByteArray()).lines().findFirst().orElse("");
        Matcher version = ANY_VERSION.matcher(heading);
        if (!version.matches()) {
            return Optional.empty();
        }
        if (!heading.equals(HEADING)) {
            throw new InvalidConfigException(root + " has format " + version.group(1)
                    + ", and this version of Quorate knows format 1; update this program");
        }
        Fields fields = Fields.parse(HEADING, value).orElseThrow();
        Head head = new Head(
                fields.number("number"),
                fields.find("slot").orElse(IN_PLACE),
                fields.get("author"),
                fields.get("comment"),
                fields.number("revision"),
                fields.number("empty") == 1);
        if (head.number() <= 0 || !SLOT.matcher(head.slot()).matches()) {
            throw new InvalidConfigException(
                    "the value of " + root + " is damaged; restore it, or delete it and publish again");
        }
        return Optional.of(head);
    }
}
