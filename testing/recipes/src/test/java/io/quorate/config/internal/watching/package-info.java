@NullMarked
package io.quorate.config.internal.watching;

import org.jspecify.annotations.NullMarked;
