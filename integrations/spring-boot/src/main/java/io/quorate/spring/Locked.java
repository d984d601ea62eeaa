package io.quorate.spring;

import io.quorate.LockBusyException;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a bean under a {@linkplain io.quorate.Quorate#lock lock}, on the calling thread.
 *
 * <p>The lock surrounds the method's transaction. If the caller has begun a transaction, the lock lasts until that one
 * has ended. A transaction whose lock is lost rolls back with {@link io.quorate.OwnershipLostException}. On the
 * PostgreSQL backend, the server checks the lock inside the commit.
 *
 * <p>The lock does not change what JPA does. An entity may be stale if the caller has read it before the lock, or if it
 * comes from Hibernate's second-level cache. Refresh it inside the method, or give it a version.
 *
 * <p>A parameter of type {@link io.quorate.lease.LockLease} receives the lease, in place of the caller's argument.
 * {@link CurrentLease} also returns it. The lock is re-entrant for the same name on the same thread, also together with
 * {@link io.quorate.lease.Acquirable#run} and {@code asJavaLock}. When the outermost call returns, the lock is free.
 *
 * <p>If the backend does not answer, the call fails with a {@link io.quorate.QuorateException} other than
 * {@link LockBusyException}. An interrupt of the wait throws {@link InterruptedException} if the method declares it.
 * Otherwise the thread stays interrupted, and the call throws {@link IllegalStateException}.
 *
 * <p>A method that returns a {@code CompletableFuture}, a {@code CompletionStage} or a {@code Mono}, or that suspends,
 * runs as with {@link io.quorate.lease.Acquirable#callAsync}: the caller does not block, and the lock lasts until the
 * work has ended. A call inside the caller's transaction fails with {@link IllegalStateException}.
 *
 * <p>The application does not start if the lock could not cover the method, for example a final one.
 *
 * <p>Call the method from another bean. As with {@code @Transactional}, a call on {@code this} ignores the annotation,
 * and takes no lock.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Locked {

    /**
     * Returns the name of the lock, such as {@code orders/#{#id}}. It may contain placeholders, and expressions that
     * refer to arguments ({@code #id}, {@code #p0}) and beans. A call throws {@link IllegalArgumentException} if an
     * expression yields null, an object without a {@code toString()} of its own, or several values such as a collection
     * or an array. If the parameter's type shows several values, the application does not start.
     */
    String value();

    /**
     * Returns how long a call waits for other holders, such as {@code 500ms}; with {@code 0s} it does not wait. A call
     * gets a free lock however short the time is. May contain placeholders and expressions. The default is the client's
     * session timeout plus 5 seconds, so that a call outlasts a holder that has crashed.
     */
    String waitTime() default "";

    /**
     * Returns the name of a method of the same bean that runs instead, without the lock, if the lock is busy. It has
     * the same return type and the same parameters, but none for a lease. Its annotations, such as
     * {@code @Transactional}, apply unless it is private or final. By default, the call throws
     * {@link LockBusyException}.
     */
    String fallback() default "";
}
