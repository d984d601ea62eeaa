/**
 * A small queue of tasks that must not get lost, for applications that coordinate through Quorate anyway.
 *
 * <p><b>This is not a message queue.</b> Each task is a replicated write, all members keep it in memory, and a queue
 * holds at most {@value io.quorate.queue.TaskQueue#MAX_TASKS} tasks. For messages, events or thousands of tasks use a
 * product that is made for them, such as Apache Kafka, RabbitMQ, or a table of your database.
 *
 * <h2>Implementation</h2>
 *
 * <p>A task is an entry whose name contains a version. Each change of a task replaces the entry by one with the next
 * version, in one commit. The name is never used again, so an entry that exists is unchanged, and of several clients
 * that change a task one succeeds. This needs no revisions, which some backends would have to look up.
 *
 * <pre>
 * {queue}/tasks/open/{label-id-sequence}   the ticket of a client that takes tasks
 * {queue}/tasks/open/~{id}.{version}       a task that waits for a consumer
 * {queue}/tasks/taken/~{id}.{version}      a task that a consumer has taken, or that was set aside
 * {queue}/slots/{number}                   the room that a task takes; limits their number
 * {queue}/payloads/{id}                    the payload of a task, if it is large
 * </pre>
 *
 * <p>A consumer without a task watches all tasks and tickets. A task that is taken names the ticket of its consumer,
 * which loses all its tasks when that ticket disappears, with its session or because an operator deletes it. A task is
 * free in every state in which it names no ticket that exists.
 *
 * <p>A failed task stores a delay, not a time. Each consumer measures the delay on its own clock. The last consumer
 * that leaves an empty queue removes its keys.
 */
@Incubating
@NullMarked
package io.quorate.queue;

import io.quorate.Incubating;
import org.jspecify.annotations.NullMarked;
