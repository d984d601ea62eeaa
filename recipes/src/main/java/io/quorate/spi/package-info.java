/**
 * The backend interface: everything a recipe may ask of a coordination service, and nothing else.
 *
 * <p>A {@link io.quorate.spi.Backend} opens {@link io.quorate.spi.Session sessions}. A session reads, commits guarded
 * batches, queues up for {@linkplain io.quorate.spi.Ticket tickets}, and watches. Two kinds of position run through all
 * of it: a <em>revision</em> is a place in the one total order of commits of a backend, the same for every session; an
 * instant is a reading of the session's {@link io.quorate.spi.Ticker}, meaningful in this process only.
 *
 * <p>Threads: results, watch batches and state changes of one session arrive on its <em>event loop</em>, in order, one
 * at a time. The event loop belongs to the backend, is never its I/O thread, and must not be blocked. Dependents of a
 * returned future that are added without an executor run on the event loop as well.
 *
 * <p>Errors: every failure is a {@link io.quorate.QuorateException}, whose {@link io.quorate.QuorateException#outcome()
 * outcome} says whether the operation certainly did not happen, may have happened, or failed because what it relied on
 * is gone. An argument that can be refused locally is refused by throwing from the call itself, before anything is
 * sent.
 *
 * <p>This package knows no recipe and no backend. It is for authors, except for the stable types that applications use:
 * {@code Backend}, {@code Backends}, {@code BackendView}, {@code OpenSession}, {@code Place}, {@code SessionEvent} and
 * {@code SessionState}.
 */
@ForAuthors
@NullMarked
package io.quorate.spi;

import io.quorate.ForAuthors;
import org.jspecify.annotations.NullMarked;
