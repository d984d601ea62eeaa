@NullMarked
package io.quorate.spring.internal.annotations;

import org.jspecify.annotations.NullMarked;
