package io.quorate.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Moves a test to the full tier, which runs each night and before a release. Use it for a test that repeats a contract
 * on a further setup, tests other tests, or plays a long scenario. It takes precedence over {@link Gate}.
 *
 * <p>The test runs if the environment variable {@code QUORATE_TIER} is {@code full}, or if {@code -Dtest} names it.
 */
@Tag("full")
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Full {}
