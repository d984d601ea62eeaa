package io.quorate.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Moves a test from the quick tier to the gate, which each change must pass. Use it for an important test that waits
 * for real timeouts, or needs processes, a browser or load.
 *
 * <p>The test runs if the environment variable {@code QUORATE_TIER} is {@code gate} or {@code full}, or if
 * {@code -Dtest} names it.
 */
@Tag("gate")
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface Gate {}
