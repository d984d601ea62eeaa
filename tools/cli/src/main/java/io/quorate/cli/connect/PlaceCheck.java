package io.quorate.cli.connect;

import io.quorate.Quorate;
import io.quorate.cli.output.Notices;
import io.quorate.spi.Place;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * Refuses a namespace that looks mistyped or forgotten.
 *
 * <p>A {@link Place} reports whether applications use the namespace, and has a <i>doubt</i> if none seems to. The doubt
 * fails the command, with two exceptions: a watching command only warns, and a command that creates data may be the
 * first user of a backend.
 */
final class PlaceCheck {

    @Option(
            names = "--allow-empty-namespace",
            scope = ScopeType.INHERIT,
            description = "Accepts a namespace that no application seems to use, such as a new one.")
    private boolean allowsEmpty;

    /**
     * The name that {@code lock} or {@code lead} will hold; empty for other commands. The namespace stores each name
     * that has passed the check, so that a cron job keeps working when an application joins the backend.
     */
    private Optional<HeldName> held = Optional.empty();

    void setHeld(HeldName name) {
        held = Optional.of(name);
    }

    /**
     * Checks the namespace of a client. If it passes, stores the {@link #held} name in the backend.
     *
     * @throws IllegalArgumentException if it looks wrong
     */
    void check(Quorate quorate, Access access, Notices notices) throws InterruptedException {
        if (held.isPresent() && held.get().isRemembered(quorate)) {
            return;
        }
        Place place = quorate.admin().place();
        Optional<String> doubt =
                place.doubt().or(() -> doubtAboutNewName(place)).filter(text -> !allowsEmpty);
        if (doubt.isPresent()) {
            notices.sayPlace();
            if (access == Access.WATCHING) {
                notices.say(doubt.get());
            } else if (access.creates() && isFirstUse(place)) {
                notices.say("this is the first use of this backend");
            } else {
                throw new IllegalArgumentException(
                        doubt.get() + ". Check --uri and --namespace. If they are right, add --allow-empty-namespace");
            }
        } else if (access != Access.HOLDING && !place.namespacesBelow().isEmpty()) {
            notices.say("this backend also has " + place.describeOthers() + "; see --namespace");
        }
        if (held.isPresent()) {
            held.get().remember(quorate);
        }
    }

    /** A lock in the wrong namespace excludes no client, so a connected client is reason enough to refuse it. */
    private boolean isFirstUse(Place place) {
        return place.otherNamespaces().isEmpty() && (held.isEmpty() || place.otherSessions() == 0);
    }

    private Optional<String> doubtAboutNewName(Place place) {
        return held.filter(name ->
                        place.hasOnlyCommands() && !place.otherNamespaces().isEmpty())
                .map(name -> "only commands with other names have used " + place.namespace() + "; this backend has "
                        + place.describeOthers());
    }
}
