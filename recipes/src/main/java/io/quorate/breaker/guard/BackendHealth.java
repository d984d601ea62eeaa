package io.quorate.breaker.guard;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.CommitFailedException;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.breaker.internal.circuit.Circuit.Outcome;
import io.quorate.recipe.Failures;
import io.quorate.spi.BackendView;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Judges the health of a guarded backend: whether enough members serve, and whether the end of an operation counts as a
 * failure. Pure.
 */
final class BackendHealth {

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

    /** Returns how the end of an operation counts. */
    static Outcome outcome(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Failures.cause(failure);
        if (cause == null || cause instanceof CommitFailedException || cause instanceof AccessDeniedException) {
            return Outcome.SUCCESS;
        }
        if (cause instanceof BackendUnavailableException || cause instanceof OutcomeUnknownException) {
            return Outcome.FAILURE;
        }
        // Otherwise the session had ended or the caller gave up. The backend caused neither.
        return cause instanceof QuorateException || isCancelled(cause) ? Outcome.IGNORED : Outcome.FAILURE;
    }

    private static boolean isCancelled(Throwable cause) {
        return cause instanceof CancellationException || cause instanceof TimeoutException;
    }
}
