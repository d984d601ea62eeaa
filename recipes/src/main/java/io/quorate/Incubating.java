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
 * Marks an API that may change or disappear in a minor release. Such an API is tested in the same way as the stable
 * API. This annotation is on the newer recipes, and on the types for operators and monitoring: {@link Admin}, status
 * records and events.
 *
 * <p>A patch release keeps the API compatible. Data that the feature has stored opens in each later release. On a type,
 * this annotation also covers the members and nested types. An API with neither this annotation nor {@link ForAuthors}
 * is stable.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({PACKAGE, TYPE, CONSTRUCTOR, METHOD, FIELD})
public @interface Incubating {}
