package io.quorate.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Skips a test that starts PostgreSQL on Windows. Unlike {@link DisabledOnOs}, it also applies to subclasses. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the tests control PostgreSQL with POSIX programs and signals")
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface NeedsPostgres {}
