package io.quorate.spi.testing;

import io.quorate.ForAuthors;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The numbers, in the comment of {@link BackendContract}, of the guarantees that a test is about. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@ForAuthors
public @interface Guarantee {

    /** The numbers. */
    int[] value();
}
