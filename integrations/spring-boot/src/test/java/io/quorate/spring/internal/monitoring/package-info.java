@NullMarked
package io.quorate.spring.internal.monitoring;

import org.jspecify.annotations.NullMarked;
