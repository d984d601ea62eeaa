@NullMarked
package io.quorate.breaker.internal.sharing;

import org.jspecify.annotations.NullMarked;
