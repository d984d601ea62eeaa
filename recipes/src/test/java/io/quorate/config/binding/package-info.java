@NullMarked
package io.quorate.config.binding;

import org.jspecify.annotations.NullMarked;
