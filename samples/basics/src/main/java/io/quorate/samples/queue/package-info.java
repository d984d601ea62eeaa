/** Samples of task queues. */
@NullMarked
package io.quorate.samples.queue;

import org.jspecify.annotations.NullMarked;
