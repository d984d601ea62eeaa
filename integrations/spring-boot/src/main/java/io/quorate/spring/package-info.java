/**
 * Quorate as beans of a Spring Boot application.
 *
 * <p>{@link io.quorate.spring.QuorateAutoConfiguration} creates the beans from properties that begin with
 * {@code quorate}.
 */
@NullMarked
package io.quorate.spring;

import org.jspecify.annotations.NullMarked;
