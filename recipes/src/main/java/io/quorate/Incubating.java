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
 * Marks an API that is tested like the stable one, but may change or disappear in a minor release. These are the newer
 * recipes, and the types for operators and monitoring: {@link Admin}, status records and events.
 *
 * <p>A patch release keeps it compatible. On a type, the mark also covers its members and nested types. An API with
 * neither this mark nor {@link ForAuthors} is stable.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({PACKAGE, TYPE, CONSTRUCTOR, METHOD, FIELD})
public @interface Incubating {}
