@NullMarked
package io.quorate.config.publishing;

import org.jspecify.annotations.NullMarked;
