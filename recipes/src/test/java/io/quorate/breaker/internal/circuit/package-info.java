@NullMarked
package io.quorate.breaker.internal.circuit;

import org.jspecify.annotations.NullMarked;
