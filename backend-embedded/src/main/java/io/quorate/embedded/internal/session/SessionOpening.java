package io.quorate.embedded.internal.session;

import io.quorate.BackendUnavailableException;
import io.quorate.QuorateException;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.Blocking;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to open an embedded session. It asks a member, and another one if that stops serving. All requests carry
 * the same random password, by which the leader finds the session if an earlier request has succeeded after all.
 * Confined to the ensemble's loop; the future completes on the new session's event loop.
 */
final class SessionOpening {

    private final EmbeddedBackend backend;
    private final FrontEnd frontEnd;
    private final SessionOptions options;
    private final ClosableEventLoop eventLoop;
    /** Completes when the start of the members is over: with its failure, or with {@code null} after a success. */
    private final CompletableFuture<@Nullable QuorateException> startFailure;

    final CompletableFuture<Session> future = new CompletableFuture<>();
    private boolean over;
    private @Nullable Member asked;
    /** The asked member's serving version at the request. It changes whenever the member begins or ceases to serve. */
    private long askedVersion;

    private byte @Nullable [] password;
    private long firstSentNanos;

    SessionOpening(
            EmbeddedBackend backend,
            SessionOptions options,
            ClosableEventLoop eventLoop,
            CompletableFuture<@Nullable QuorateException> startFailure) {
        this.startFailure = startFailure;
        this.backend = backend;
        this.frontEnd = backend.frontEnd;
        this.options = options;
        this.eventLoop = eventLoop;
    }

    /** Sets the connection timeout, and sends the first request. */
    void begin() {
        frontEnd.after(frontEnd.connectionTimeout, () -> fail(unavailable()));
        ask();
    }

    private QuorateException unavailable() {
        String waited = " within " + BackendText.format(frontEnd.connectionTimeout);
        return frontEnd.isAnyAlive()
                ? new BackendUnavailableException(
                        BackendUnavailableException.Reason.NO_QUORUM,
                        "no leader was established" + waited + "; retry when enough members run",
                        null)
                : new BackendUnavailableException(
                        "no member of the ensemble runs in this process yet; start it, or let awaitServing wait for"
                                + " one that was started and waits for others, then retry",
                        null);
    }

    /** Polls until the attempt is over. A new version of the asked member means that it has lost the request. */
    private void ask() {
        if (over) {
            return;
        }
        if (asked == null || asked.sessionService().version() != askedVersion || frontEnd.hasNoMemberToWaitFor()) {
            if (future.isDone() || backend.closed) {
                fail(new CancellationException());
                return;
            }
            asked = backend.servingMember();
            if (asked != null) {
                request(asked);
            } else if (startFailure.isDone() && Blocking.join(startFailure) == null) {
                // Report a halted member only after a successful start. A failed start has a better exception.
                frontEnd.haltFailure().ifPresent(this::fail);
            }
        }
        frontEnd.after(FrontEnd.RETRY_DELAY, this::ask);
    }

    private void request(Member member) {
        if (password == null) {
            password = new byte[Txn.OpenSession.PASSWORD_BYTES];
            frontEnd.random.nextBytes(password);
            firstSentNanos = frontEnd.ticker.nanos();
        }
        askedVersion = member.sessionService().version();
        member.requireServing()
                .control(
                        new Request.OpenSession(
                                password, Math.toIntExact(options.timeout().toMillis()), options.ownerName()),
                        (index, result) -> onReply(member, index, result));
    }

    private void onReply(Member member, long index, Result result) {
        if (over) {
            return;
        }
        if (result instanceof Result.Done) {
            over = true;
            // The index is the session's id. Any request may have opened it, so its lease counts from the first.
            ClientSession session = new ClientSession(backend, eventLoop, options, index, firstSentNanos);
            session.core.begin(member);
            eventLoop.offer(() -> {
                if (!future.complete(session)) {
                    session.closeAsync();
                }
            });
        } else {
            fail(new BackendUnavailableException(
                    BackendUnavailableException.Reason.OVERLOADED,
                    "the ensemble opens no more sessions: " + reason(result),
                    null));
        }
    }

    private static String reason(Result result) {
        return result instanceof Result.LimitExceeded exceeded
                ? "it has " + exceeded.bound() + ", which is the limit; close some, then retry"
                : "its leader answered " + result;
    }

    /** Gives up, on the loop. */
    void fail(RuntimeException failure) {
        if (!over) {
            over = true;
            eventLoop.offer(() -> future.completeExceptionally(failure));
            eventLoop.finish(() -> backend.eventLoopEnded(eventLoop));
        }
    }
}
