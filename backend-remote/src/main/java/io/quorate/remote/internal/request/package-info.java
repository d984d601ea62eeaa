/**
 * The parts that all operations and watches of a session share. They reach them through the {@code SessionContext}.
 *
 * <p>Each of them is a {@code PendingOperation}. The {@code Dispatcher} sends them in order, and again after a
 * reconnection. {@code Requests} calls ZooKeeper, {@code Replies} interprets its results, and {@code ServerWatches}
 * routes its events. {@code Renewal} proves that the session lives.
 *
 * <p>Values are stored unchanged. The backend adds these nodes below its namespace ({@code Layout}):
 *
 * <ul>
 *   <li><b>Slots</b>, {@code quorate/sessions/SESSION-SLOT}: ephemeral, one for each write that a session has in flight
 *       ({@code SlotPool}). A write also updates its slot, which gives it a revision and shows after a lost reply
 *       whether it took effect. Slot 0 is for renewals.
 *   <li><b>Stripes</b>, {@code quorate/incarnations/00} to {@code 3f}: 64 persistent counters
 *       ({@code IncarnationStripes}). Each creation increments one, so that a version check also fails for a node that
 *       was deleted and created again.
 * </ul>
 */
@NullMarked
package io.quorate.remote.internal.request;

import org.jspecify.annotations.NullMarked;
