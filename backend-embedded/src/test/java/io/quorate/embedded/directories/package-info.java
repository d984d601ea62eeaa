/** Explores what operators do to data directories: with the procedures of the guides, and with natural mistakes. */
@NullMarked
package io.quorate.embedded.directories;

import org.jspecify.annotations.NullMarked;
