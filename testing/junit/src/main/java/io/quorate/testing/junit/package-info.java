/**
 * Support for tests of applications: an ensemble in the test's process that fails on command.
 *
 * <p>Annotate a test class with {@link io.quorate.testing.junit.QuorateTest}, or register a
 * {@link io.quorate.testing.junit.QuorateExtension}. Its methods may then have parameters for the
 * {@link io.quorate.embedded.EmbeddedEnsemble}, any number of clients, and the {@link io.quorate.testing.junit.Faults}.
 *
 * <p>These types need JUnit Jupiter 5.12 or later. Tests in virtual time need no test framework. They begin with a
 * {@link io.quorate.testing.junit.VirtualEnsemble}.
 */
@NullMarked
package io.quorate.testing.junit;

import org.jspecify.annotations.NullMarked;
