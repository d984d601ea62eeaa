package io.quorate.testing.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives each test of a class its own <i>ensemble</i>: a real, replicated backend that runs in memory inside the test's
 * JVM. Each {@code Quorate} parameter acts as one instance of your application.
 *
 * <pre>{@code
 * @QuorateTest(members = 3)
 * class ReportJobTest {
 *     @Test
 *     void anotherInstanceTakesOver(Quorate one, Quorate other, Faults faults) {
 *         ...
 *     }
 * }
 * }</pre>
 *
 * <p>Each test begins with an empty state, all members running, and no faults. Tests may run in parallel. A nested
 * class may have an annotation with other settings. {@link QuorateExtension} describes the parameters of tests.
 */
@Documented
@Inherited
@Target({ElementType.TYPE, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(QuorateExtension.class)
public @interface QuorateTest {

    /** The number of members in the ensemble, 1 to 7. Each member stores a copy of the state. */
    int members() default 3;

    /** The session timeout of the clients in milliseconds, 100 to 60,000. */
    long sessionTimeoutMillis() default 3_000;

    /**
     * How many milliseconds a member waits for a message from the leader before it looks for a new leader. The range is
     * 50 to 30,000.
     */
    long electionTimeoutMillis() default 200;

    /** Whether a test fails if it leaves resources behind, such as an unreleased lock or an open watch. */
    boolean checkLeaks() default true;
}
