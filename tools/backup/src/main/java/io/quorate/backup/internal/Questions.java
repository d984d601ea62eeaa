package io.quorate.backup.internal;

import io.quorate.backup.BackupOptions;
import io.quorate.backup.Doubt;
import io.quorate.backup.TransferRefusedException;
import java.util.HashSet;
import java.util.Set;

/** Asks the caller of one operation about losses and doubts, once for each kind. A refusal ends the operation. */
final class Questions {

    private final BackupOptions options;
    private final Set<String> accepted = new HashSet<>();

    Questions(BackupOptions options) {
        this.options = options;
    }

    void confirm(String kind, String loss) {
        if (accepted.add(kind) && !options.confirmation().test(loss)) {
            throw new TransferRefusedException("nothing was changed, because this was not confirmed: " + loss);
        }
    }

    void raise(Doubt doubt, String finding) {
        if (accepted.add(doubt.name())) {
            options.checkAllowed(doubt, finding);
        }
    }

    /** Returns the number of questions so far. */
    int count() {
        return accepted.size();
    }
}
