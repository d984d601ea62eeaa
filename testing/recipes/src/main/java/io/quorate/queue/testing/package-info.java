/** Contract of task queues, for every backend. */
@NullMarked
package io.quorate.queue.testing;

import org.jspecify.annotations.NullMarked;
