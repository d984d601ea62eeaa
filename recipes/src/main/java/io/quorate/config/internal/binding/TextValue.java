package io.quorate.config.internal.binding;

import java.util.List;

/**
 * One value that a {@link RecordCodec} binds: an entry, or a part of a JSON or YAML document.
 *
 * @param names the names and indexes that lead to it, as the entry or the document spells them
 * @param text has a meaning only for {@link Kind#TEXT}
 */
public record TextValue(List<String> names, Kind kind, String text) {

    /** The kinds of values. The elements of a list and the keys of a group are values of their own. */
    public enum Kind {
        TEXT,
        NULL,
        LIST,
        GROUP
    }

    /** Returns the path with slashes. */
    public String key() {
        return String.join("/", names);
    }
}
