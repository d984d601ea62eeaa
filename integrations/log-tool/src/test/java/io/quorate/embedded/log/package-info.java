/** Tests of the command {@code quorate-log}. */
@NullMarked
package io.quorate.embedded.log;

import org.jspecify.annotations.NullMarked;
