/**
 * The interface between the recipes and a backend. Applications need only its two stable types,
 * {@link io.quorate.spi.Backend} and {@link io.quorate.spi.Backends}. The other types are for the authors of backends,
 * recipes and tools. This package depends on no particular recipe or backend.
 *
 * <p>A backend opens {@linkplain io.quorate.spi.Session sessions}. A session reads entries, commits changes, and
 * watches keys. A session can also join a queue, such as that of a lock. An entry called a
 * {@linkplain io.quorate.spi.Ticket ticket} marks the session's place in the queue.
 *
 * <p><b>Order and time.</b> A <em>revision</em> is the sequence number of a commit. You can compare revisions from
 * different sessions of the same backend. An <em>instant</em> is a time from the session's clock, its
 * {@link io.quorate.spi.Ticker}. You cannot compare instants from different processes.
 *
 * <p><b>Threads.</b> A session delivers the results of operations, the changes of watched keys and the changes of its
 * own state in order, one at a time. It delivers them on a thread called its <em>event loop</em>. The event loop
 * belongs to the backend, but is never the backend's I/O thread. Do not block the event loop. A stage that you attach
 * to a returned future without an executor also runs on the event loop.
 *
 * <p><b>Errors.</b> Every failure is a {@link io.quorate.QuorateException}. Its
 * {@linkplain io.quorate.QuorateException#outcome() outcome} says whether the operation did not happen, may have
 * happened, or needed a session or lease that has ended. If a method can tell locally that an argument is invalid, it
 * throws before it sends anything.
 */
@ForAuthors
@NullMarked
package io.quorate.spi;

import io.quorate.ForAuthors;
import org.jspecify.annotations.NullMarked;
