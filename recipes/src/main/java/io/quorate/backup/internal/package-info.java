/** Implements the backups, restores and moves of {@link io.quorate.Admin}. Not exported. */
@NullMarked
package io.quorate.backup.internal;

import org.jspecify.annotations.NullMarked;
