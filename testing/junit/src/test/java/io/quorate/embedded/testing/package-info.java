/** Tests of the support for applications' tests. */
@NullMarked
package io.quorate.embedded.testing;

import org.jspecify.annotations.NullMarked;
