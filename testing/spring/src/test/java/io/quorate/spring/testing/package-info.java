@NullMarked
package io.quorate.spring.testing;

import org.jspecify.annotations.NullMarked;
