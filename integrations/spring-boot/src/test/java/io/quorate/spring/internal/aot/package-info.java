@NullMarked
package io.quorate.spring.internal.aot;

import org.jspecify.annotations.NullMarked;
