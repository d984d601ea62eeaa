package io.quorate.remote.internal.request;

import io.quorate.QuorateException;
import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.OperationFuture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.slf4j.Logger;

/**
 * Deletes the node of a ticket, which is a session's place in a queue, and repeats that until it is confirmed or the
 * session has ended. It usually travels with the session's next write, see {@link Removals}. Confined to the event
 * loop.
 *
 * <p>The removal is {@code decisive} while its request is sent and not refused. Otherwise the dispatcher holds back
 * later operations on the ticket.
 */
public final class TicketRemoval extends PendingOperation {

    private static final Logger log = BackendText.logger(TicketRemoval.class);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final SessionContext context;
    private final String path;
    private final OperationFuture<Void> result;

    /** The other removals in the last transaction that this one has sent, until its reply. */
    private List<TicketRemoval> others = List.of();

    public TicketRemoval(SessionContext context, String path) {
        this.context = context;
        this.path = path;
        this.result = new OperationFuture<>(context.eventLoop(), () -> {});
    }

    public CompletableFuture<Void> future() {
        return result;
    }

    @Override
    public Set<String> writes() {
        return Set.of(path);
    }

    @Override
    public void send() {
        // After a reconnection, the dispatcher sends each of them again.
        others = List.of();
        List<PendingOperation> ahead = context.dispatcher().ahead(this);
        if (!Dispatcher.mayFollow(this, ahead, true)) {
            return;
        }
        if (ahead.isEmpty()) {
            context.removals().add(this);
        } else {
            deleteBehind(ahead);
            context.dispatcher().decisive(this);
        }
    }

    /** Sends one transaction for this removal and the others that are ready. */
    void sendWithOthers() {
        if (done) {
            return;
        }
        others = context.removals().take(context.maxRequestBytes() / 2 - Requests.size(path, 0));
        if (others.isEmpty()) {
            sendAlone();
            return;
        }
        List<TicketRemoval> all =
                Stream.concat(Stream.of(this), others.stream()).toList();
        context.requests()
                .multi(this, all.stream().map(each -> Op.delete(each.path, -1)).toList(), (code, results) -> {
                    others = List.of();
                    boolean committed = !results.isEmpty() && Replies.firstFailure(results) < 0;
                    all.forEach(each -> each.answered(committed));
                });
        all.forEach(context.dispatcher()::decisive);
    }

    @Override
    public void throttled() {
        others.forEach(each -> each.answered(false));
    }

    /** Sends a request of its own. */
    private void sendAlone() {
        if (!done) {
            context.requests().delete(this, path, this::answered);
            context.dispatcher().decisive(this);
        }
    }

    public String path() {
        return path;
    }

    /**
     * Receives the outcome of the transaction that took this removal with it. If that was refused, the removal is sent
     * alone.
     */
    public void answered(boolean committed) {
        if (committed) {
            answered(Code.OK);
        } else {
            decisive = false;
            sendAlone();
        }
    }

    /**
     * Deletes the ticket in a transaction that fails unless the earlier operations, which the ticket protects, have
     * taken effect.
     */
    private void deleteBehind(List<PendingOperation> ahead) {
        List<Op> ops = new ArrayList<>();
        ahead.forEach(earlier -> ops.add(earlier.happened().orElseThrow()));
        ops.add(Op.delete(path, -1));
        context.requests().multi(this, ops, (code, results) -> {
            if (results.isEmpty()) {
                answered(code);
                return;
            }
            int failure = Replies.firstFailure(results);
            // The deletion comes last. A failure before it means that an earlier operation has not taken effect.
            if (failure >= 0 && failure < results.size() - 1) {
                decisive = false;
                send();
            } else {
                answered(failure < 0 ? Code.OK : Replies.code(results.get(failure)));
            }
        });
    }

    private void answered(Code code) {
        if (code == Code.OK || code == Code.NONODE) {
            context.dispatcher().done(this);
            String queue = PathMapping.parent(path);
            context.watches().afterRead(queue == null ? Set.of(path) : Set.of(path, queue), () -> result.settle(null));
            return;
        }
        log.warn("ZooKeeper answers {} to the removal of {}; the client retries it", code, path);
        decisive = false;
        context.eventLoop().schedule(this::retry, PAUSE);
    }

    private void retry() {
        if (!done && context.dispatcher().isConnected()) {
            send();
        }
    }

    @Override
    public void end(QuorateException cause) {
        result.fail(cause);
    }
}
