/** Proves that each test belongs to a tier, and sums up a run. {@code .ci/run} calls it after the tests. */
@NullMarked
package io.quorate.tiers;

import org.jspecify.annotations.NullMarked;
