/** Samples of scheduled jobs. */
@NullMarked
package io.quorate.samples.job;

import org.jspecify.annotations.NullMarked;
