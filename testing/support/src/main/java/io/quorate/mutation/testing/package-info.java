/** Mutation tests: they change a line of the sources, and expect a check to fail. */
@NullMarked
package io.quorate.mutation.testing;

import org.jspecify.annotations.NullMarked;
