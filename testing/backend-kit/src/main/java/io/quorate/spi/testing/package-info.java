/**
 * Tests for authors of backends: the contract that every backend must meet, the fixture that connects a backend to it,
 * and a model backend in virtual time, which is the contract as a program.
 *
 * <p>Everything here runs in one thread unless a fixture brings real ones. Only fixtures in real time and the TCP proxy
 * sleep.
 */
@ForAuthors
@NullMarked
package io.quorate.spi.testing;

import io.quorate.ForAuthors;
import org.jspecify.annotations.NullMarked;
