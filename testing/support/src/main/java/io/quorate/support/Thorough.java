package io.quorate.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks tests that {@code mvn verify} leaves to the gate: repetitions on further backends, tests of the tests, and
 * tests that need load, a browser or many processes.
 *
 * <p>They run if the environment variable {@code QUORATE_THOROUGH} is set, or if {@code -Dtest} names them.
 */
@Tag("thorough")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Thorough {}
