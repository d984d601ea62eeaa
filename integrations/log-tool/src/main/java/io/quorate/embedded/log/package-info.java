/** The command {@code quorate-log}. It shares the package of the log, whose files it reads. */
@NullMarked
package io.quorate.embedded.log;

import org.jspecify.annotations.NullMarked;
