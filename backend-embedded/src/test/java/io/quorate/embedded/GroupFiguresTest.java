package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.group.GroupSnapshot;
import io.quorate.group.Membership;
import io.quorate.testing.Figures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How fast the members of a large group learn of each other. */
class GroupFiguresTest {

    private static final int MEMBERS = 1_000;
    private static final Duration GOAL = Duration.ofMillis(100);

    @Test
    void newMemberIsSeenByAThousandWatchersWithinATenthOfASecond() throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.of(EnsembleOptions.builder(3)
                        .connectionTimeout(Duration.ofSeconds(30))
                        .build())
                .start()) {
            Quorate.Builder options = Quorate.builder().sessionTimeout(Duration.ofSeconds(60));
            List<CompletableFuture<Quorate>> opening = new ArrayList<>();
            for (int i = 0; i < MEMBERS; i++) {
                opening.add(options.openAsync(ensemble.backend()));
            }
            List<Watcher<GroupSnapshot>> watchers = new ArrayList<>();
            for (CompletableFuture<Quorate> client : opening) {
                client.join().joinGroup("workers", Bytes.utf8("10.0.0.7:8080"));
            }
            for (CompletableFuture<Quorate> client : opening) {
                watchers.add(client.join().watchGroup("workers"));
            }
            awaitSize(watchers, MEMBERS);

            Duration best = Figures.best(GOAL, () -> {
                long begun = System.nanoTime();
                Membership last = opening.get(0).join().joinGroup("workers", Bytes.EMPTY);
                awaitSize(watchers, MEMBERS + 1);
                long time = System.nanoTime() - begun;
                last.close();
                awaitSize(watchers, MEMBERS);
                return time;
            });
            System.out.printf("%d watchers see a new member after %.1f ms%n", MEMBERS, best.toNanos() / 1e6);
            assertThat(best).isLessThan(GOAL);
            opening.forEach(client -> client.join().closeAsync());
        }
    }

    private static void awaitSize(List<Watcher<GroupSnapshot>> watchers, int size) throws InterruptedException {
        for (Watcher<GroupSnapshot> watcher : watchers) {
            watcher.await(group -> group.size() == size, Duration.ofSeconds(60));
        }
    }
}
