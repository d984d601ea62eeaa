@NullMarked
package io.quorate.spring.internal.calls;

import org.jspecify.annotations.NullMarked;
