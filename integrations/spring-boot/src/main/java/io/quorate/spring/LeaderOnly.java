package io.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Lets a method of a bean run only on the instance that leads. On all others, a call returns at once. Meant for methods
 * with Spring's {@code @Scheduled}.
 *
 * <p>A parameter of type {@link io.quorate.leader.Leadership} receives the term. A {@code @Scheduled} method or an
 * event listener gets it from {@link CurrentLease}. Transactions are fenced as under {@link Locked}.
 *
 * <p>The starter lets this instance compete for the leadership. If the leadership is about to end, the thread that runs
 * the method is interrupted. When the shutdown begins, {@code shouldStop()} turns true and the callbacks of
 * {@code onStop} run. The interrupt follows after {@code quorate.leader-only-grace}, by default 25 seconds. Another
 * instance leads once the method has ended. If it ignores the interrupt, the shutdown continues after 5 seconds, and
 * another instance leads when the client is closed.
 *
 * <p>The method may suspend, or return a future or a {@code Mono} of {@code Void}. A cancellation then takes the place
 * of the interrupt, and the caller gets {@link io.quorate.OwnershipLostException}.
 *
 * <p>If a method ignores the interrupt for 5 seconds and its session has ended or an operator has evicted it, this
 * instance competes again, and may run further calls beside it.
 *
 * <p>If every method of a leadership has thrown three times in a row, this instance lets the next one lead. It also
 * steps down if the application publishes {@code LivenessState.BROKEN}, and does not lead until {@code CORRECT}.
 *
 * <p>If a bean is a {@link io.quorate.leader.LeaderLatch} or {@link io.quorate.leader.LeaderElection} with the same
 * name, that bean alone decides when a term ends. It does not wait for the method.
 *
 * <p>Call the method from another bean. A call on {@code this} ignores the annotation, and runs on each instance.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface LeaderOnly {

    /**
     * Returns the name of the leadership, as for {@link io.quorate.Quorate#leaderLatch(String)}. May contain
     * placeholders and expressions, which are resolved once.
     */
    String value();
}
