@NullMarked
package io.quorate.spring.internal.fence;

import org.jspecify.annotations.NullMarked;
