/** The stored format that backups share with task queues. Not exported. */
@NullMarked
package io.quorate.queue.internal;

import org.jspecify.annotations.NullMarked;
