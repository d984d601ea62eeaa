package io.quorate.inspector;

/** Ends an action that has nothing to change. The page reports it as neither a success nor a failure. */
final class NoChangeException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    NoChangeException(String cause) {
        super(cause);
    }
}
