@NullMarked
package io.quorate.breaker.circuit;

import org.jspecify.annotations.NullMarked;
