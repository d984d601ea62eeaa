package io.quorate.job;

import io.quorate.leader.Term;
import java.time.Instant;

/** The term of an instance, as the body of its run sees it. */
final class JobTerm extends Term implements JobRun {

    private final Instant dueAt;
    private final boolean repeated;

    JobTerm(Term term, Instant dueAt, boolean repeated) {
        super(term);
        this.dueAt = dueAt;
        this.repeated = repeated;
    }

    @Override
    public Instant dueAt() {
        return dueAt;
    }

    @Override
    public boolean isRepeated() {
        return repeated;
    }
}
