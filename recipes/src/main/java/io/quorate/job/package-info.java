/**
 * Scheduled jobs: each due time has one run in the whole cluster, whatever the clocks of its instances say.
 *
 * <p>Every instance starts a {@link io.quorate.job.ScheduledJob} of the same name. They take turns: the instance whose
 * turn it is claims the next due time and runs the body. A {@link io.quorate.job.JobRun} is a
 * {@link io.quorate.leader.Leadership} with a due time.
 *
 * <h2>Implementation</h2>
 *
 * <p>Scheduled jobs, made of turns in a queue and one entry that says which due times have been claimed.
 *
 * <p>{@link io.quorate.job.QueueScheduledJob} connects the parts. A {@code JobTurn} is one turn of an instance, the
 * {@code JobEntry} reads and changes the entry, a {@code JobRecord} is its value, and {@code DueTimes} decides what
 * becomes of each due time. The record has a {@code Cursor} for each {@code DeployedSchedule}, which a {@code Sweep}
 * moves forward. Between its turns, the {@code Standby} of an instance adds the due times that only its schedule has,
 * and writes its {@code Corrections}.
 */
@NullMarked
package io.quorate.job;

import org.jspecify.annotations.NullMarked;
