@NullMarked
package io.quorate.barrier;

import org.jspecify.annotations.NullMarked;
