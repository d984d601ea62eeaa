package io.quorate.config;

/**
 * A text that must not reach a log. {@link #toString()} hides it, also within a record, and no error message repeats
 * it.
 */
public final class Secret {

    private final String text;

    private Secret(String text) {
        this.text = text;
    }

    /** Wraps a text. */
    public static Secret of(String text) {
        return new Secret(text);
    }

    /** Returns the text itself. */
    public String reveal() {
        return text;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Secret that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** Returns asterisks, always the same number of them. */
    @Override
    public String toString() {
        return "******";
    }
}
