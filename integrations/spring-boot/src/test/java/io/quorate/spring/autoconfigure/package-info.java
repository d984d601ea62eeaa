@NullMarked
package io.quorate.spring.autoconfigure;

import org.jspecify.annotations.NullMarked;
