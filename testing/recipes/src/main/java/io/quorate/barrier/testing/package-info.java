/** Contract suites of latches and barriers, for every backend. */
@NullMarked
package io.quorate.barrier.testing;

import org.jspecify.annotations.NullMarked;
