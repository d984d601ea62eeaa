package io.quorate.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean method only on one elected instance of your application, the <i>leader</i>. On all other instances, a
 * call returns at once without running the method. Use it with Spring's {@code @Scheduled}:
 *
 * <pre>
 * &#64;LeaderOnly("outbox")
 * &#64;Scheduled(fixedDelay = 1000)
 * void relay() {
 *     sendPendingMessages();
 * }
 * </pre>
 *
 * <p>The starter joins the election for you. If this instance has to give up the leadership, for example because it
 * cannot reach the backend for too long, Quorate interrupts the method's thread. If the leadership is lost, the
 * method's transaction rolls back, as with {@link Locked}.
 *
 * <p>If you call the method yourself, call it from another bean. A call on {@code this} would ignore the annotation, so
 * the application fails at startup if Quorate finds one in a method without {@code @LeaderOnly}.
 *
 * <p>A parameter of type {@link io.quorate.leader.Leadership} receives the current leadership. A {@code @Scheduled}
 * method or an event listener cannot have such a parameter, and gets the leadership from {@link CurrentLease}.
 *
 * <p>When the application begins to shut down, the leadership's {@code shouldStop()} turns true and its {@code onStop}
 * callbacks run. Quorate interrupts the method after {@code quorate.leader-only-grace}, by default 25 seconds. Another
 * instance takes over once the method has ended. If the method ignores the interrupt, the shutdown continues after 5
 * seconds, and another instance takes over when the client is closed.
 *
 * <p>The method may return a future or a {@code Mono} of {@code Void}, or be a Kotlin {@code suspend} function. To stop
 * such a method, Quorate cancels the {@code Mono} or the coroutine, or runs the action of a
 * {@link io.quorate.lease.StoppableFuture}. Any other future keeps the leadership until it completes. The caller gets
 * {@link io.quorate.OwnershipLostException} if the work was cancelled, or if the leadership ended before the work did.
 *
 * <p>If the method throws an exception in three consecutive calls, the leader steps down so that another instance can
 * try. If several methods share the election name, the leader steps down only if all of them fail in this way. The
 * leader also steps down if the application publishes {@code LivenessState.BROKEN}, and does not lead again until the
 * state is {@code CORRECT}.
 *
 * <p>Suppose that the client's session has ended, or that an operator has taken the leadership away. If the method then
 * ignores the interrupt for 5 seconds, this instance rejoins the election. New calls may then start while the old call
 * is still running.
 *
 * <p>If you declare a {@link io.quorate.leader.LeaderLatch} or {@link io.quorate.leader.LeaderElection} bean with the
 * same election name, that bean alone decides when the leadership ends. The bean does not wait for a running call, so
 * another instance may become the leader before that call has ended.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface LeaderOnly {

    /**
     * Returns the name of the election, as for {@link io.quorate.Quorate#leaderLatch(String)}. May contain placeholders
     * and expressions, which are resolved once.
     */
    String value();
}
