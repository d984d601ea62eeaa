package io.quorate.lease;

import io.quorate.Bytes;
import io.quorate.Key;

/**
 * An entry on which the {@link GrantRule} of a queue depends, such as the number of permits of a semaphore.
 *
 * @param key the key of the entry
 * @param initial its value until a client changes it
 */
record QueueSetting(Key key, Bytes initial) {}
