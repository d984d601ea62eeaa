/**
 * Scheduled jobs, made of turns in a queue and one entry that says which due times have been claimed.
 *
 * <p>{@link io.quorate.internal.job.QueueScheduledJob} connects the parts. A {@code JobTurn} is one turn of an instance, the
 * {@code JobEntry} reads and changes the entry, a {@code JobRecord} is its value, and {@code DueTimes} decides what becomes of each
 * due time. The record has a {@code Cursor} for each {@code DeployedSchedule}, which a {@code Sweep} moves forward. Between its
 * turns, the {@code Standby} of an instance adds the due times that only its schedule has, and writes its {@code Corrections}.
 */
@NullMarked
package io.quorate.internal.job;

import org.jspecify.annotations.NullMarked;
