/**
 * Scheduled jobs: each due time has one run in the whole cluster, whatever the clocks of its instances say.
 *
 * <p>Every instance starts a {@link io.quorate.job.ScheduledJob} of the same name. The instances lead one after
 * another: the leader claims the next due time and runs the task. A {@link io.quorate.job.JobRun} is a
 * {@link io.quorate.lease.Lease} with a fencing token.
 *
 * <h2>Implementation</h2>
 *
 * <p>A job is an election, and one entry that says which due times have been claimed. {@code QueueScheduledJob}
 * connects the parts. A {@code JobTerm} is the task of the election: it claims one due time in the {@code JobEntry}, as
 * {@code DueTimes} decides, and an {@code Execution} runs the user's task. The entry only moves forward. Between its
 * terms, the {@code Standby} of an instance adds the due times that only its schedule has, and applies the
 * {@code Corrections} to its own runs.
 */
@NullMarked
package io.quorate.job;

import org.jspecify.annotations.NullMarked;
