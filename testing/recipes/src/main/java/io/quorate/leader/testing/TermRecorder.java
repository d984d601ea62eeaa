package io.quorate.leader.testing;

import io.quorate.QuorateException;
import io.quorate.leader.Candidate;
import io.quorate.leader.Leadership;
import io.quorate.lease.Lease.LossCause;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Records what the callbacks of a candidate and of its terms receive, and checks that terms alternate with their ends
 * and rise.
 */
public final class TermRecorder {

    private final List<String> log = new CopyOnWriteArrayList<>();
    private final List<Leadership> terms = new CopyOnWriteArrayList<>();
    private final List<Leadership> ends = new CopyOnWriteArrayList<>();
    private final List<LossCause> losses = new CopyOnWriteArrayList<>();
    private final List<QuorateException> failures = new CopyOnWriteArrayList<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    /** Registers callbacks at a candidate, and returns this recorder. */
    public TermRecorder follow(Candidate candidate) {
        candidate.onElected(this::elected);
        candidate.onFailed(failures::add);
        return this;
    }

    private void elected(Leadership term) {
        if (terms.size() != ends.size()) {
            violations.add("elected for " + term.term() + " before the end of the term before: " + log);
        }
        if (!terms.isEmpty() && terms.get(terms.size() - 1).term() >= term.term()) {
            violations.add("term " + term.term() + " is not above those before: " + log);
        }
        log.add("elected " + term.term());
        terms.add(term);
        term.onStop(() -> stopped(term));
        term.onLost(cause -> lost(term, cause));
    }

    private void stopped(Leadership term) {
        if (!term.shouldStop()) {
            violations.add("asked to stop in " + term.term() + " before the flag had changed");
        }
        log.add("stop " + term.term());
        ends.add(term);
    }

    private void lost(Leadership term, LossCause cause) {
        if (term.isHeld() || !ends.contains(term)) {
            violations.add("lost " + term.term() + " before it was over: " + log);
        }
        log.add("lost " + term.term() + " " + cause);
        losses.add(cause);
    }

    /** Returns what the callbacks have received, in order. */
    @Override
    public String toString() {
        return log.toString();
    }

    /** Returns the terms that have begun. */
    public List<Leadership> terms() {
        return List.copyOf(terms);
    }

    /** Returns the terms whose work was asked to stop: all of them, except perhaps the last. */
    public List<Leadership> ends() {
        return List.copyOf(ends);
    }

    /** Returns the causes of the losses. A term that the candidate gave back is not lost. */
    public List<LossCause> losses() {
        return List.copyOf(losses);
    }

    /** Returns the failures for which the candidate has given up: one at most. */
    public List<QuorateException> failures() {
        return List.copyOf(failures);
    }

    /** Returns in words what was not as it has to be. */
    public List<String> violations() {
        return List.copyOf(violations);
    }
}
