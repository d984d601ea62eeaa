/** Samples of locks and semaphores. */
@NullMarked
package io.quorate.samples.lock;

import org.jspecify.annotations.NullMarked;
