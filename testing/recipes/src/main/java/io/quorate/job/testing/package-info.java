/** The contract of {@link io.quorate.job.ScheduledJob}, as tests that every backend runs. */
@NullMarked
package io.quorate.job.testing;

import org.jspecify.annotations.NullMarked;
