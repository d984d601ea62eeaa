/**
 * The annotations and beans that a Spring Boot application uses.
 *
 * <p>{@link io.quorate.spring.autoconfigure.QuorateAutoConfiguration} creates the beans. The packages below
 * {@code internal} implement them, and are not part of the API.
 */
@NullMarked
package io.quorate.spring;

import org.jspecify.annotations.NullMarked;
