@NullMarked
package io.quorate.spring.internal.client;

import org.jspecify.annotations.NullMarked;
