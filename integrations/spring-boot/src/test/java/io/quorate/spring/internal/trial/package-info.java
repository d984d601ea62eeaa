@NullMarked
package io.quorate.spring.internal.trial;

import org.jspecify.annotations.NullMarked;
