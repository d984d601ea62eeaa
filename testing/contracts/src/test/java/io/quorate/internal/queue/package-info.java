@NullMarked
package io.quorate.internal.queue;

import org.jspecify.annotations.NullMarked;
