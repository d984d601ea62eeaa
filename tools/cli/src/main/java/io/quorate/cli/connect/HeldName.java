package io.quorate.cli.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.spi.Listing;
import io.quorate.spi.Place;
import io.quorate.spi.Read;
import java.util.List;
import java.util.UUID;

/**
 * The name that {@code lock} or {@code lead} holds. A namespace remembers the accepted names, so that a cron job keeps
 * working when an application joins the backend, but does not make the namespace look right for other names.
 */
record HeldName(String command, String name) {

    /** Bounds the entries if a script uses a new name in each run. */
    private static final int MAX_REMEMBERED = 1000;

    private Key key() {
        return Place.COMMANDS.child(command + "-" + UUID.nameUUIDFromBytes(name.getBytes(UTF_8)));
    }

    boolean isRemembered(Quorate quorate) throws InterruptedException {
        return quorate.get(key()).isPresent();
    }

    void remember(Quorate quorate) throws InterruptedException {
        try {
            if (children(quorate, Place.COMMANDS).size() < MAX_REMEMBERED) {
                quorate.commit(Commit.builder().create(key(), Bytes.EMPTY).build());
            }
        } catch (CommitFailedException
                | AccessDeniedException
                | BackendUnavailableException
                | OutcomeUnknownException e) {
            // Another command was faster, or the backend takes no data. The lock does not depend on the entry.
        }
    }

    private static List<Key> children(Quorate quorate, Key parent) throws InterruptedException {
        return quorate.context()
                .await(
                        "listing " + parent,
                        () -> quorate.context()
                                .call(session -> session.list(parent, Listing.Content.NAMES, Read.LATEST)))
                .keys();
    }
}
