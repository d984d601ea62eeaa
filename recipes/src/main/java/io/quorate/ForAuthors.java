package io.quorate;

import static java.lang.annotation.ElementType.CONSTRUCTOR;
import static java.lang.annotation.ElementType.FIELD;
import static java.lang.annotation.ElementType.METHOD;
import static java.lang.annotation.ElementType.PACKAGE;
import static java.lang.annotation.ElementType.TYPE;

import java.lang.annotation.Documented;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks an API for the authors of backends, recipes and tools. An application does not need it.
 *
 * <p>A minor release may change it, and a patch release keeps it compatible. On a type, the mark also covers its
 * members and nested types. An API with neither this mark nor {@link Incubating} is stable.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({PACKAGE, TYPE, CONSTRUCTOR, METHOD, FIELD})
public @interface ForAuthors {}
