/**
 * Scheduled jobs, which run on only one instance at each scheduled time, even if the instances' clocks differ.
 *
 * <p>Every instance starts a {@link io.quorate.job.ScheduledJob} with the same name. The instances take turns as the
 * job's leader. The leader claims the next <i>due time</i> of the schedule, and runs your task. The task receives a
 * {@link io.quorate.job.JobRun}, which is a {@link io.quorate.lease.Lease} with a fencing token.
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
