package io.quorate.remote.internal.session;

import io.quorate.Subscription;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.SessionEventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a disconnected session is lost although no server reports it.
 *
 * <p>A ZooKeeper server closes the connection of a client that has seen a newer transaction than the server, without a
 * reason, so that the client finds a server that is up to date. If the servers lost their data, or were restored from
 * an older backup, there is no such server, and ZooKeeper's client tries until its {@link ClientExpiry}.
 *
 * <p>This check asks the leader for its newest transaction. The session is lost if that is older than one that the
 * session has seen, or if the leader has led for so long that it must have expired the session. Confined to the event
 * loop.
 */
final class LostSessionCheck {

    private final SessionEventLoop eventLoop;
    private final Ticker ticker;
    private final Duration timeout;
    private final Servers servers;
    private final LongSupplier newestSeen;
    private final Consumer<String> whenLost;
    private @Nullable Subscription timer;
    // Rises with each stop, so that answers from an earlier loss of the connection are ignored.
    private int suspension;
    private boolean isLeaderKnown;
    private long leaderSince;

    /**
     * Creates a check that has not started.
     *
     * @param timeout the session's timeout
     * @param servers the servers to ask
     * @param newestSeen the newest transaction that the session is known to have seen
     * @param whenLost receives the reason, on the event loop, at most once for each suspension
     */
    LostSessionCheck(
            SessionEventLoop eventLoop,
            Ticker ticker,
            Duration timeout,
            Servers servers,
            LongSupplier newestSeen,
            Consumer<String> whenLost) {
        this.eventLoop = eventLoop;
        this.ticker = ticker;
        this.timeout = timeout;
        this.servers = servers;
        this.newestSeen = newestSeen;
        this.whenLost = whenLost;
    }

    /** Begins to ask, because the connection was lost. */
    void begin() {
        stop();
        isLeaderKnown = false;
        askLater();
    }

    /** Stops asking, because there is a connection or the session has ended. */
    void stop() {
        suspension++;
        if (timer != null) {
            timer.close();
        }
    }

    private void askLater() {
        timer = eventLoop.schedule(this::ask, timeout.dividedBy(6));
    }

    private void ask() {
        int current = suspension;
        CompletableFuture<List<ServerStatus>> answers;
        try {
            answers = servers.statuses();
        } catch (RejectedExecutionException closed) {
            return;
        }
        answers.thenAccept(statuses -> eventLoop.post(() -> {
            if (current == suspension) {
                answered(statuses);
            }
        }));
    }

    private void answered(List<ServerStatus> statuses) {
        long now = ticker.nanos();
        if (statuses.stream().noneMatch(ServerStatus::leads)) {
            isLeaderKnown = false;
        } else if (!isLeaderKnown) {
            isLeaderKnown = true;
            leaderSince = now;
        }
        long newest = statuses.stream()
                .flatMapToLong(status -> status.zxid().stream())
                .max()
                .orElse(Long.MAX_VALUE);
        if (isLeaderKnown && newest < newestSeen.getAsLong()) {
            whenLost.accept(String.format(
                    Locale.ROOT,
                    "the servers have lost data: their newest transaction is 0x%x, but the session has seen 0x%x",
                    newest,
                    newestSeen.getAsLong()));
        } else if (isLeaderKnown && now - leaderSince > timeout.multipliedBy(2).toNanos()) {
            whenLost.accept("the servers have had a leader for two session timeouts and still refuse its connection");
        } else {
            askLater();
        }
    }
}
