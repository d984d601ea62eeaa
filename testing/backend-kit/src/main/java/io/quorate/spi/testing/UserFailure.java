package io.quorate.spi.testing;

import io.quorate.ForAuthors;

/** A failure of user code that the library calls. Code in Kotlin can throw checked exceptions, too. */
@ForAuthors
public enum UserFailure {
    /** An ordinary exception. */
    EXCEPTION,
    /** An error, as of an assertion that fails or a process that can start no more threads. */
    ERROR,
    /** A checked exception that no signature announces. */
    CHECKED;

    /** Throws the failure. */
    public void raise() {
        String message = "user code throws this on purpose";
        throw UserFailure.<RuntimeException>unchecked(
                switch (this) {
                    case EXCEPTION -> new IllegalStateException(message);
                    case ERROR -> new OutOfMemoryError(message);
                    case CHECKED -> new Exception(message);
                });
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <E extends Throwable> E unchecked(Throwable thrown) throws E {
        throw (E) thrown;
    }
}
