/**
 * Support for tests of applications: an ensemble in the test's process that fails on command.
 *
 * <p>Annotate a test class with {@link io.quorate.embedded.testing.QuorateTest}, or register a
 * {@link io.quorate.embedded.testing.QuorateExtension}. Its methods may then have parameters for the
 * {@link io.quorate.embedded.EmbeddedEnsemble}, any number of clients, and the
 * {@link io.quorate.embedded.testing.Faults}.
 *
 * <p>These types need JUnit Jupiter 5.12 or later. Tests in virtual time need no test framework. They begin with a
 * {@link io.quorate.embedded.testing.VirtualEnsemble}.
 */
@NullMarked
package io.quorate.embedded.testing;

import org.jspecify.annotations.NullMarked;
