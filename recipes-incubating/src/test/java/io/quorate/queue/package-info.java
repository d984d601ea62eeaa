@NullMarked
package io.quorate.queue;

import org.jspecify.annotations.NullMarked;
