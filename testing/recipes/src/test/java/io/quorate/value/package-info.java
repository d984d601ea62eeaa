@NullMarked
package io.quorate.value;

import org.jspecify.annotations.NullMarked;
