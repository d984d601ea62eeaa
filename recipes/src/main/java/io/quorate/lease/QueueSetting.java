package io.quorate.lease;

import io.quorate.Bytes;
import io.quorate.Key;

/**
 * The entry beside a queue on which the rule of the queue depends.
 *
 * @param key the key of the entry
 * @param initial its value until a client changes it
 */
record QueueSetting(Key key, Bytes initial) {}
