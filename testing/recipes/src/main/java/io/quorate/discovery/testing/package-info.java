/** The contract of service discovery, as tests that every backend passes. */
@NullMarked
package io.quorate.discovery.testing;

import org.jspecify.annotations.NullMarked;
