/** Scheduled jobs on the model backend. */
@NullMarked
package io.quorate.job;

import org.jspecify.annotations.NullMarked;
