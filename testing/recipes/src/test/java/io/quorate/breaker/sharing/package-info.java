@NullMarked
package io.quorate.breaker.sharing;

import org.jspecify.annotations.NullMarked;
