@NullMarked
package io.quorate.testing;

import org.jspecify.annotations.NullMarked;
