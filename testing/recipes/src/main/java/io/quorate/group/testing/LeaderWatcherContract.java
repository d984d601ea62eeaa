package io.quorate.group.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.Contender;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.RecipeContract;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/**
 * Contract of leader watchers, for every backend. A backend's test module extends this class and supplies a fixture.
 */
public abstract class LeaderWatcherContract extends RecipeContract {

    private static final String NAME = "billing/invoices";

    @Test
    void watcherSeesEachLeaderWithoutTakingPart() {
        Watcher<Optional<Contender>> leader = open("watcher").watchLeader(NAME);
        assertThat(await(leader.awaitAsync(state -> true))).isEmpty();
        List<String> seen = new CopyOnWriteArrayList<>();
        leader.onChange(change -> seen.add(change.after().map(Contender::owner).orElse("none")));
        eventually(() -> seen.size() == 1, "the listener knows that there is no leader");

        LeaderLatch a = started("a");
        Leadership ofA = await(a.awaitAsync());
        Contender first = await(leader.awaitAsync(Optional::isPresent)).orElseThrow();
        assertThat(first.owner()).isEqualTo("a");
        assertThat(first.token()).isEqualTo(ofA.term());
        assertThat(first.session()).isEqualTo(session(clients().get(1)).id());
        LeaderLatch b = started("b");
        eventually(() -> await(b.viewAsync()).all().size() == 2, "b has queued up");
        assertThat(leader.current()).contains(first);
        eventually(() -> seen.size() == 2, "the listener knows that a leads");
        a.close();
        Leadership ofB = await(b.awaitAsync());
        eventually(() -> isLedBy(leader, ofB), "the watcher sees the next leader");
        eventually(() -> seen.size() == 3, "the listener knows that b leads");
        b.close();
        eventually(() -> leader.current().isEmpty(), "the watcher sees that there is no leader");

        eventually(() -> seen.size() == 4, "the listener knows all");
        assertThat(seen).containsExactly("none", "a", "b", "none");
    }

    @Test
    void watcherSeesTheSuccessorOfALeaderWhoseSessionExpired() {
        fixture().require(FaultKind.EXPIRE);
        Quorate client = open("a");
        LeaderLatch a = client.leaderLatch(NAME);
        a.start();
        Leadership lost = await(a.awaitAsync());
        Watcher<Optional<Contender>> leader = open("watcher").watchLeader(NAME);
        eventually(() -> isLedBy(leader, lost), "the watcher sees the leader");

        fixture().expire(session(client));

        eventually(
                () -> leader.current()
                        .filter(next -> next.token() > lost.term())
                        .isPresent(),
                "the watcher sees the next term");
        assertThat(leader.current()).map(Contender::owner).contains("a");
    }

    private LeaderLatch started(String owner) {
        LeaderLatch latch = open(owner).leaderLatch(NAME);
        latch.start();
        return latch;
    }

    private static boolean isLedBy(Watcher<Optional<Contender>> watcher, Leadership leadership) {
        try {
            return watcher.current()
                    .filter(leader -> leader.token() == leadership.term())
                    .isPresent();
        } catch (BackendUnavailableException e) {
            return false;
        }
    }
}
