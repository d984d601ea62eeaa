/** Small tools for the tests of all modules: seeds, free ports, and the choice of tests for a run. */
@NullMarked
package io.quorate.support;

import org.jspecify.annotations.NullMarked;
