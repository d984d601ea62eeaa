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
 * Marks an API for the authors of backends, recipes and tools. Applications do not need such an API.
 *
 * <p>A minor release may change the API, but a patch release keeps it compatible. On a type, this annotation also
 * covers the members and nested types. An API with neither this annotation nor {@link Incubating} is stable.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({PACKAGE, TYPE, CONSTRUCTOR, METHOD, FIELD})
public @interface ForAuthors {}
