package io.quorate.inspector;

import java.util.Map;

/** Refuses an action because the state differs from the one that the operator has seen. */
final class StaleViewException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient Map<String, String> present;

    /**
     * Creates a refusal.
     *
     * @param present the fields that an order for the present state has. The page shows {@code seen} and asks again
     */
    StaleViewException(Map<String, String> present) {
        super("Refused, because the state has changed.");
        this.present = present;
    }

    Map<String, String> present() {
        return present;
    }
}
