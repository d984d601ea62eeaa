package io.quorate.backup;

import static io.quorate.internal.Printable.printable;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A file is no complete and intact backup in a format that this release reads. The message says which. */
@Incubating
public final class DamagedBackupException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Creates the exception. */
    @ForAuthors
    public DamagedBackupException(String message, @Nullable Throwable cause) {
        super(printable(message), cause);
    }
}
