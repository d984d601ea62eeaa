/**
 * Lets you test how your application handles failures. Each test gets an <i>ensemble</i>: a real, replicated backend
 * that runs inside the test's JVM and fails on command.
 *
 * <p>Annotate a test class with {@link io.quorate.testing.junit.QuorateTest}, or register a
 * {@link io.quorate.testing.junit.QuorateExtension}. The test methods may then have parameters for the
 * {@link io.quorate.embedded.EmbeddedEnsemble}, any number of clients, and the {@link io.quorate.testing.junit.Faults}.
 *
 * <p>These types need JUnit Jupiter 5.12 or later. To test with a simulated clock, use
 * {@link io.quorate.testing.junit.VirtualEnsemble}, which needs no test framework.
 */
@NullMarked
package io.quorate.testing.junit;

import org.jspecify.annotations.NullMarked;
