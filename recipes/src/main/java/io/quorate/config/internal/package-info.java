/** The part of the stored formats that backups share with configurations. Not exported. */
@NullMarked
package io.quorate.config.internal;

import org.jspecify.annotations.NullMarked;
