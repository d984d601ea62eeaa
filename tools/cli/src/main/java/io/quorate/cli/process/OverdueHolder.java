package io.quorate.cli.process;

import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.cli.output.Notices;
import io.quorate.lease.Contender;
import io.quorate.lease.QueueView;
import io.quorate.spi.kit.Blocking;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Waits for the end of a holder that seems to have crashed.
 *
 * <p>On PostgreSQL, a client ends another session after it has itself seen no renewal for a whole session timeout. If
 * no other client runs, a command with a shorter wait would leave before that. This class only keeps the command's
 * client connected, and ends no session. A wrong clock of the server can therefore delay the command, but cannot give a
 * lock two holders.
 */
final class OverdueHolder {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    /** Twice the longest session timeout, because a client that reconnects may begin its measurement again. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(2);

    private final Quorate quorate;
    private final Supplier<CompletableFuture<QueueView>> queue;
    private final Notices notices;

    OverdueHolder(Quorate quorate, Supplier<CompletableFuture<QueueView>> queue, Notices notices) {
        this.quorate = quorate;
        this.queue = queue;
        this.notices = notices;
    }

    /**
     * Waits while the first contender of the queue is overdue by the server's clock.
     *
     * @return true if the queue has no other contender; false if the first one is alive, or the backend does not answer
     */
    boolean awaitEnd() throws InterruptedException {
        long begunNanos = quorate.context().ticker().nanos();
        boolean isAnnounced = false;
        try {
            while (quorate.isConnected() && quorate.context().ticker().nanos() - begunNanos < LONGEST_WAIT.toNanos()) {
                // In this order, a session that ends between the two reads does not look alive.
                Set<SessionId> overdue = answerOf(quorate.admin().backend().overdueSessions());
                Optional<Contender> holder = firstOther();
                if (holder.isEmpty() || !overdue.contains(holder.get().session())) {
                    return holder.isEmpty();
                }
                if (!isAnnounced) {
                    isAnnounced = true;
                    notices.say("the holder is " + holder.get().owner()
                            + ", which has stopped sending heartbeats; waiting until its session has timed out");
                }
                Thread.sleep(CHECK_INTERVAL.toMillis());
            }
        } catch (ExecutionException | TimeoutException e) {
            // The caller reports the failure of its own attempt.
        }
        return false;
    }

    /** The backend may still list the ticket of the attempt that has just failed. */
    private Optional<Contender> firstOther() throws InterruptedException, ExecutionException, TimeoutException {
        SessionId own = answerOf(quorate.context().session()).id();
        return answerOf(queue.get()).all().stream()
                .filter(contender -> !contender.session().equals(own))
                .findFirst();
    }

    private static <T> T answerOf(CompletableFuture<T> request)
            throws InterruptedException, ExecutionException, TimeoutException {
        return Blocking.get(request, ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
