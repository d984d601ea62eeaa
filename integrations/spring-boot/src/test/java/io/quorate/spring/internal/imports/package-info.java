@NullMarked
package io.quorate.spring.internal.imports;

import org.jspecify.annotations.NullMarked;
