package io.quorate.config.internal.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.SessionId;
import io.quorate.internal.PlainText;
import io.quorate.recipe.Failures;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.util.concurrent.CompletableFuture;

/**
 * The sessions of the instances that have shut down in an orderly way during a rollout. The rollout replaces such an
 * instance, but is withdrawn after a crash. Each one adds a line to the rollout's entry.
 *
 * <p>The instance's status cannot carry this: it disappears at once, and a watch may skip its last value.
 */
public record OrderlyStops(String lines) {

    public static final OrderlyStops NONE = new OrderlyStops("");

    static OrderlyStops of(Entry rollout) {
        return new OrderlyStops(
                PlainText.of(rollout.optionalValue().orElse(Bytes.EMPTY).toByteArray()));
    }

    public boolean contains(SessionId session) {
        return lines.lines().anyMatch(session.toString()::equals);
    }

    /** Adds a session to the entry of a rollout, unless that rollout has ended. */
    public static CompletableFuture<Boolean> add(Session session, Entry rollout) {
        OrderlyStops stops = of(rollout);
        if (stops.contains(session.id())) {
            return completedFuture(true);
        }
        Bytes longer = Bytes.utf8(stops.lines() + session.id() + "\n");
        return Failures.commit(session, Commit.builder().update(rollout, longer).build())
                .thenApply(done -> true)
                .exceptionallyCompose(Failures.ifOutdated(() -> session.get(rollout.key(), Read.LATEST)
                        .thenCompose(
                                found -> found.map(newer -> add(session, newer)).orElse(completedFuture(false)))));
    }
}
