@NullMarked
package io.quorate.config.internal.publishing;

import org.jspecify.annotations.NullMarked;
