package io.quorate.internal;

import java.util.Locale;

/** Reads booleans as people write them in configuration files. */
public final class Booleans {

    private Booleans() {}

    /**
     * Reads {@code true} or {@code false}, in upper or lower case.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    public static boolean parse(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("neither true nor false");
        };
    }
}
