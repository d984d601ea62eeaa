package io.quorate.testing.junit;

import io.quorate.CommitFailedException;
import io.quorate.OutcomeUnknownException;
import io.quorate.OwnershipLostException;
import io.quorate.SessionExpiredException;
import io.quorate.TimeoutExceededException;
import io.quorate.breaker.CircuitBreakerOpenException;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.RolloutWithdrawnException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The fault of one run of a sweep, which repeats a test with each fault at each step of each instance of the
 * application. The instances work one after the other, and the <i>rivals</i> of one are those that follow it.
 *
 * @param recording the run without faults that has taken the step
 */
record StepFault(Kind kind, Step step, Recording recording) {

    private static final int MAX_CAUSES = 32;

    /** The effect of a fault. */
    enum Kind {
        END_OF_SESSION,
        /** The change does not happen, the session ends, and the caller does not know the outcome. */
        LOST_REQUEST,
        /** The change happens, the session ends, and the caller does not know the outcome. */
        LOST_REPLY,
        /** The session ends, and the instance stands still while its rivals work. */
        STALL,
        /** One thread stands still while the rivals work. The instance keeps its session. */
        DELAY,
        /** A marked call throws, and does not reach its target. */
        FAILURE;

        boolean hidesOutcome() {
            return this == LOST_REQUEST || this == LOST_REPLY;
        }

        /** Returns whether the instance stands still while its rivals go ahead. */
        boolean letsRivalsPass() {
            return this == STALL || this == DELAY;
        }
    }

    /**
     * The steps of a run without faults.
     *
     * @param first the index of the instance that went first
     * @param order the names of the instances, in the order of their work
     */
    record Recording(int first, List<String> order, List<Step> steps) {

        Stream<StepFault> faults() {
            return steps.stream()
                    .flatMap(step -> Stream.of(Kind.values()).map(kind -> new StepFault(kind, step, this)))
                    .filter(StepFault::fits);
        }
    }

    /** Returns the number of instances that begin their work after the one with the fault. */
    private int rivals() {
        return recording.order().size() - 1 - recording.order().indexOf(step.instance());
    }

    /** Returns whether this kind of fault is worth a run at this step. */
    private boolean fits() {
        return switch (kind) {
            case END_OF_SESSION -> true;
            case LOST_REQUEST, LOST_REPLY -> step.kind() == Step.Kind.CHANGE;
            case STALL, DELAY -> rivals() > 0 && step.kind() != Step.Kind.READ;
            case FAILURE -> step.kind() == Step.Kind.MARKED_CALL;
        };
    }

    String name() {
        String first = recording.order().get(0);
        return step.instance()
                + switch (kind) {
                    case END_OF_SESSION -> " loses the session " + step.position();
                    case LOST_REQUEST -> " loses the request for " + step.numbered();
                    case LOST_REPLY -> " loses the reply to " + step.numbered();
                    case STALL -> " stalls " + step.position();
                    case DELAY -> " is slow " + step.position();
                    case FAILURE -> " fails " + step.position();
                }
                + (first.equals(step.instance()) ? "" : ", " + first + " first");
    }

    /**
     * Returns whether an exception or its cause follows from this fault. An error, such as an assertion, never does.
     *
     * @param instance the instance whose work has thrown it
     * @param isStalling whether the instance with the fault still stands still
     */
    boolean explains(String instance, Throwable failure, boolean isStalling) {
        List<Throwable> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
        Predicate<Throwable> follows =
                instance.equals(step.instance()) ? this::causes : cause -> isTimeoutOfRival(cause, isStalling);
        return causes.stream().noneMatch(Error.class::isInstance)
                && causes.stream().anyMatch(follows.or(this::causesInAnyInstance));
    }

    /** Returns whether the fault can cause an exception through state that the instances share. */
    private boolean causesInAnyInstance(Throwable failure) {
        // A rollout is refused if no instance runs, and the one that stalls may have been the only one.
        return failure instanceof RolloutWithdrawnException
                || (kind == Kind.STALL && failure instanceof InvalidConfigException)
                || (kind == Kind.FAILURE && failure instanceof CircuitBreakerOpenException);
    }

    /**
     * Returns whether a rival has timed out because the instance with the fault stands still. That instance keeps its
     * locks in the database. During a delay it keeps its session, and so Quorate's locks, too.
     */
    private boolean isTimeoutOfRival(Throwable failure, boolean isStalling) {
        return (kind.letsRivalsPass() && failure instanceof SQLTimeoutException)
                || (kind == Kind.DELAY && isStalling && failure instanceof TimeoutExceededException);
    }

    /** Returns whether the fault can cause an exception in the instance that it affects. */
    private boolean causes(Throwable failure) {
        if (kind == Kind.FAILURE) {
            return failure instanceof InjectedFailure;
        }
        if (failure instanceof CommitFailedException) {
            // During a stall, a rival may have changed any entry.
            return kind.letsRivalsPass() || CommitFailedException.Reason.GUARD_FAILED.isReasonOf(failure);
        }
        if (failure instanceof SQLException sql) {
            // PostgreSQL's fence refuses a commit with the first state, and above READ COMMITTED with the second.
            return "QR001".equals(sql.getSQLState()) || "40001".equals(sql.getSQLState());
        }
        // The loss of a lease interrupts its task.
        return failure instanceof InterruptedException
                || failure instanceof OwnershipLostException
                || failure instanceof SessionExpiredException
                || failure instanceof OutcomeUnknownException;
    }
}
