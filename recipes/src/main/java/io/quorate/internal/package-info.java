/**
 * Text and file helpers that Quorate's own modules share. Logging and messages escape foreign text.
 *
 * <p>The package uses no other one of Quorate, and is exported to modules of this project only.
 */
@NullMarked
package io.quorate.internal;

import org.jspecify.annotations.NullMarked;
