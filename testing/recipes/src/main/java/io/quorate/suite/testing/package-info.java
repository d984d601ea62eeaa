/** All contract suites in one class, for the authors of backends. */
@NullMarked
package io.quorate.suite.testing;

import org.jspecify.annotations.NullMarked;
