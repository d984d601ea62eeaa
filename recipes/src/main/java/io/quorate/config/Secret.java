package io.quorate.config;

/**
 * A string that must not appear in logs, such as a password. {@link #toString()} hides the string, so you can log a
 * record that contains a secret. Quorate's error messages never include the string.
 */
public final class Secret {

    private final String text;

    private Secret(String text) {
        this.text = text;
    }

    /** Returns a secret that contains the given string. */
    public static Secret of(String text) {
        return new Secret(text);
    }

    /** Returns the secret string in plain text. */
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
