package io.quorate.cli;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.lock.DistributedLock;
import io.quorate.spi.Place;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** Refuses a namespace that looks mistyped or forgotten. */
final class PlaceCheck {

    /**
     * Shows that a command has held a lock in the namespace. A backend removes empty queues, so without this entry a
     * cron job would begin to fail when another application joins the backend.
     */
    private static final Key USED = DistributedLock.ROOT.child("~used");

    @Option(
            names = "--allow-empty-namespace",
            scope = ScopeType.INHERIT,
            description = "Accepts a namespace that no application seems to use, such as a new one.")
    private boolean allowsEmpty;

    /**
     * Checks the namespace of a client.
     *
     * @throws IllegalArgumentException if it looks wrong
     */
    void check(Quorate quorate, Access access, Notices notices) throws InterruptedException {
        if (access == Access.HOLDING && quorate.get(USED).isPresent()) {
            return;
        }
        Place place = quorate.context().awaitForever(quorate.admin()::place);
        Optional<String> doubt = place.doubt().filter(text -> !allowsEmpty);
        if (doubt.isPresent()) {
            notices.sayPlace();
            if (access == Access.WATCHING) {
                notices.say(doubt.get());
            } else if (access.creates() && place.otherNamespaces().isEmpty()) {
                notices.say("this is the first use of this backend");
            } else {
                throw new IllegalArgumentException(
                        doubt.get() + ". Check --uri and --namespace. If they are right, add --allow-empty-namespace");
            }
        } else if (access != Access.HOLDING && !place.namespacesBelow().isEmpty()) {
            notices.say("this backend also has " + place.describeOthers() + "; see --namespace");
        }
        if (access == Access.HOLDING) {
            markUsed(quorate);
        }
    }

    private static void markUsed(Quorate quorate) throws InterruptedException {
        try {
            quorate.commit(Commit.builder().create(USED, Bytes.EMPTY).build());
        } catch (CommitFailedException
                | AccessDeniedException
                | BackendUnavailableException
                | OutcomeUnknownException e) {
            // Another command was faster, or the backend takes no data. The lock does not depend on the entry.
        }
    }
}
