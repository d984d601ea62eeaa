package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.StorageFailedException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Remembers the first failure of a storage, which then refuses all calls. Any thread may read it. */
final class FailStop {
    private volatile @Nullable StorageFailedException failure;

    /** Throws an exception if the storage has failed or was closed. */
    void check() {
        StorageFailedException first = failure;
        if (first != null) {
            throw new StorageFailedException("the storage has stopped: " + first.getMessage(), first);
        }
    }

    StorageFailedException fail(String what, Throwable cause) {
        StorageFailedException now = new StorageFailedException(
                what + " failed (" + cause.getMessage() + "); this member must stop and recover from its disk", cause);
        if (failure == null) {
            failure = now;
        }
        return now;
    }

    void close() {
        if (failure == null) {
            failure = new StorageFailedException("the storage was closed", null);
        }
    }

    boolean hasFailed() {
        return failure != null;
    }

    interface Action {
        void run() throws IOException;
    }

    /** Runs an operation. Its failure stops the storage. */
    void run(String what, Action action) {
        check();
        try {
            action.run();
        } catch (IOException e) {
            throw fail(what, e);
        }
    }
}
