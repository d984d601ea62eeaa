@NullMarked
package io.quorate.config.internal.binding;

import org.jspecify.annotations.NullMarked;
