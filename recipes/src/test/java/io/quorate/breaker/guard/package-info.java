@NullMarked
package io.quorate.breaker.guard;

import org.jspecify.annotations.NullMarked;
