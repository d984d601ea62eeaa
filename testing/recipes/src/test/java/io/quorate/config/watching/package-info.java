@NullMarked
package io.quorate.config.watching;

import org.jspecify.annotations.NullMarked;
