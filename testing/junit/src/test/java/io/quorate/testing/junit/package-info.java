/** Tests of the support for applications' tests. */
@NullMarked
package io.quorate.testing.junit;

import org.jspecify.annotations.NullMarked;
