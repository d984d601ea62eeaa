package io.quorate.config.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.SessionExpiredException;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigRefusedException;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.FaultKind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/**
 * Contract of watchers under faults: sessions expire, connections break, and leaders die. Part of
 * {@link ConfigContract}.
 */
abstract class ConfigFaultContract extends ConfigFileContract {

    @Test
    void changesArriveAfterTheDeathOfTheLeader() {
        fixture().require(FaultKind.KILL_LEADER);
        Quorate a = open("a");
        ConfigPublisher publisher = open("b").configPublisher(NAME);
        publish(a, limits(1, 5));
        ConfigWatcher<Limits> watcher = limitsWatcher().start(a);
        first(watcher);

        fixture().killLeader();

        eventually(() -> isPublished(publisher, limits(1, 6)), "there is another leader");
        eventually(() -> watcher.current().value().max() == 6, "the change arrives");
        eventually(watcher::isConnected, "the watcher is connected");
        assertThat(watcher.rejection()).isEmpty();
    }

    @Test
    void statusIsPublishedAgainAfterTheSessionExpired() {
        fixture().require(FaultKind.EXPIRE);
        Quorate a = open("a");
        ConfigPublisher publisher = open("b").configPublisher(NAME);
        publish(a, limits(1, 5));
        first(limitsWatcher().start(a));
        eventually(() -> status(publisher).upToDate().size() == 1, "the status is published");

        Session old = session(a);
        fixture().expire(old);

        eventually(
                () -> status(publisher).upToDate().stream()
                        .anyMatch(instance -> !instance.session().equals(old.id())),
                "the next session publishes it");
    }

    @Test
    void changeMadeWhileTheWatcherIsCutOffArrives() {
        fixture().require(FaultKind.CUT);
        Quorate a = open("a");
        Quorate b = open("b");
        publish(b, ConfigUpdate.create().set("min", "1").set("max", "5").set("timeout", "1s"));
        ConfigWatcher<Limits> watcher = limitsWatcher().start(a);
        first(watcher);
        Session session = session(a);
        fixture().cut(session);
        eventually(() -> !watcher.isConnected(), "the connection is lost");

        // The only instance cannot answer a check.
        publish(b, ConfigUpdate.create().set("max", "6").remove("timeout").force());
        assertThat(watcher.current().value().max()).isEqualTo(5);
        fixture().restore(session);

        eventually(() -> watcher.current().value().max() == 6, "the change arrives");
        assertThat(watcher.current().value().timeout()).isEqualTo(Duration.ofSeconds(30));
        eventually(watcher::isConnected, "the watcher is connected");
    }

    @Test
    void watcherContinuesWithTheNextSession() {
        fixture().require(FaultKind.EXPIRE);
        Quorate a = open("a");
        Quorate b = open("b");
        publish(b, limits(1, 5));
        ConfigWatcher<Limits> watcher = limitsWatcher().start(a);
        first(watcher);
        List<Integer> received = new CopyOnWriteArrayList<>();
        watcher.onChange(change -> received.add(change.after().value().max()));
        Session old = session(a);

        fixture().expire(old);
        publish(b, limits(1, 6));
        eventually(() -> old.state() == SessionState.EXPIRED, "the session expired");
        eventually(() -> watcher.current().value().max() == 6, "what happened meanwhile arrives");
        publish(b, limits(1, 7));
        eventually(() -> watcher.current().value().max() == 7, "what happens later arrives");

        eventually(() -> received.size() == 3, "each change arrives once");
        assertThat(received).containsExactly(5, 6, 7);
        // The ticket has no watch for a moment after each write of the status, which could hide a surplus watch.
        eventually(() -> status(b.configPublisher(NAME)).upToDate().size() == 1, "the last status is published");
        catchUp(a);
        eventually(() -> recipeWatches() == 2, "one watch is left for the tree, and one for the ticket");
    }

    /** Publishes, and returns whether that is certain. */
    private boolean isPublished(ConfigPublisher publisher, ConfigUpdate update) {
        try {
            await(publisher.publishAsync(update));
            return true;
        } catch (BackendUnavailableException
                | OutcomeUnknownException
                | SessionExpiredException
                | ConfigRefusedException e) {
            return false;
        }
    }
}
