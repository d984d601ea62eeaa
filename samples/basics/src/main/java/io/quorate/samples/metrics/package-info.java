/** Samples that observe a client through its events. */
@NullMarked
package io.quorate.samples.metrics;

import org.jspecify.annotations.NullMarked;
