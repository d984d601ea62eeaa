package io.quorate.breaker;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.CommitFailedException;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.recipe.Failures;
import io.quorate.spi.BackendView;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Judges the health of a backend. Pure. */
final class BackendHealth {

    /** A conclusion from the end of an operation. */
    enum Sign {
        ANSWERED,
        FAILED,
        NOTHING
    }

    private BackendHealth() {}

    /** Returns the reason why the members are unhealthy, or empty if enough of them serve. */
    static Optional<String> problem(BackendView view, GuardedBackendOptions options) {
        int known = view.members().size();
        int needed = options.minimumServingMembers() == 0 ? known / 2 + 1 : options.minimumServingMembers();
        long serving = view.members().stream()
                .filter(member -> serves(member, options))
                .count();
        if (serving < needed) {
            return Optional.of(serving + " of " + known + " members serve, " + needed + " are needed");
        }
        return view.available() ? Optional.empty() : Optional.of("the backend describes itself as unavailable");
    }

    private static boolean serves(BackendView.Member member, GuardedBackendOptions options) {
        boolean takesPart = switch (member.role()) {
            case LEADER, FOLLOWER, OBSERVER, STANDALONE -> true;
            case LOOKING, UNREACHABLE -> false;
        };
        // Does not judge the average latency of a member. ZooKeeper counts it since the start of the server, so it
        // would keep the guard open long after a recovery. The time of a probe's read counts instead.
        return takesPart && member.connections().orElse(0) <= options.maximumConnections();
    }

    /** Returns the reason why the operations of a window are unhealthy, or empty if they are healthy. */
    static Optional<String> problem(CallCounts counts, GuardedBackendOptions options) {
        long bad = counts.failures() + counts.slow();
        if (counts.calls() < options.minimumNumberOfCalls()
                || 100.0 * bad < options.failureRateThreshold() * counts.calls()) {
            return Optional.empty();
        }
        return Optional.of("of " + counts.calls() + " operations " + counts.failures() + " failed and " + counts.slow()
                + " were slow");
    }

    /** Returns the conclusion from the end of an operation. */
    static Sign sign(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Failures.cause(failure);
        if (cause == null || cause instanceof CommitFailedException || cause instanceof AccessDeniedException) {
            return Sign.ANSWERED;
        }
        if (cause instanceof BackendUnavailableException || cause instanceof OutcomeUnknownException) {
            return Sign.FAILED;
        }
        // Otherwise the session had ended or the caller gave up. The backend caused neither.
        return cause instanceof QuorateException || isCancelled(cause) ? Sign.NOTHING : Sign.FAILED;
    }

    private static boolean isCancelled(Throwable cause) {
        return cause instanceof CancellationException || cause instanceof TimeoutException;
    }
}
