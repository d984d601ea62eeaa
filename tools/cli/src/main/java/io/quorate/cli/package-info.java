/** The command {@code quorate}: runs commands under a lock, shows who holds what, and changes configurations. */
@NullMarked
package io.quorate.cli;

import org.jspecify.annotations.NullMarked;
