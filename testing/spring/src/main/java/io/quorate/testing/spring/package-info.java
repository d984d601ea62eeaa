/**
 * Lets you test how a Spring Boot application handles failures of Quorate's backend. Begin with
 * {@link io.quorate.testing.spring.AutoConfigureQuorate}.
 */
@NullMarked
package io.quorate.testing.spring;

import org.jspecify.annotations.NullMarked;
