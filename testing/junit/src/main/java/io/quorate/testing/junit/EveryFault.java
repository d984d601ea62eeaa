package io.quorate.testing.junit;

import io.quorate.Incubating;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs a test without faults, and then again for each of its steps and each fault that fits. Use it instead of
 * {@code @Test}, in a class with {@link QuorateTest} or {@code @AutoConfigureQuorate}.
 *
 * <pre>{@code
 * @EveryFault
 * void invoiceNumbersAreUnique(Quorate ana, Quorate ben, Sweep sweep) throws Exception {
 *     sweep.add("ana", ana, () -> createInvoice(ana));
 *     sweep.add("ben", ben, () -> createInvoice(ben));
 *     sweep.run();
 *     assertThat(invoiceNumbers()).doesNotHaveDuplicates();
 * }
 * }</pre>
 *
 * <p>The steps are the application's calls that read or change data in Quorate, each grant of a lease, the start of
 * each task, and each {@linkplain Sweep#marked marked call} or {@linkplain Sweep#mark mark}. The requests that recipes
 * send in the background are no steps. Each instance goes first in turn, and each step gets its faults in each of these
 * orders. Each run is a JUnit invocation with one fault:
 *
 * <ul>
 *   <li>The session ends, at any step.
 *   <li>The request for a change, or its reply, is lost with the session. The outcome is unknown.
 *   <li>A marked call throws.
 *   <li>The instance stalls. Its session ends, the instances that have not begun do their work, and it continues.
 *   <li>The instance is slow: it stalls, but keeps its session. This finds a missing or a wrong lock.
 * </ul>
 *
 * <p>Each run must begin with the same state, and take the same steps until its fault. Otherwise it fails and says so.
 * Only tasks and listeners may differ, because time decides how often they run. If one misses the step, JUnit shows the
 * run as skipped. The sweep stops if a run without faults fails, or if a run hangs. To repeat one run, set the system
 * property or JUnit configuration parameter {@code quorate.fault} to its name.
 */
@Documented
@Incubating
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@TestTemplate
@ExtendWith(EveryFaultExtension.class)
@Execution(ExecutionMode.SAME_THREAD)
public @interface EveryFault {

    /** The largest number of runs with a fault. A test that needs more fails, so that no step is left out. */
    int maxRuns() default 500;

    /** The time in milliseconds that {@link Sweep#run()} may take in each run. */
    long timeoutMillis() default 30_000;
}
