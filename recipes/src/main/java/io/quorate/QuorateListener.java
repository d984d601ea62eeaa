package io.quorate;

import io.quorate.internal.Printable;

/**
 * Receives the events of a client, for metrics and logs.
 *
 * <p>The client calls the listener on its callback executor, one event at a time, and the events of each recipe in
 * their order. If the listener throws, the client logs it and delivers the next event. If the listener is slow, up to
 * 4,096 events wait for it. Further events of locks and operations are dropped, and others only if 1,024 more wait;
 * {@link EventsDropped} reports how many. Without a listener the client measures nothing.
 *
 * <p>An event names the <em>family</em> of a lock and not its name: {@code orders} for {@code orders/42}. A metric with
 * the family as its label has few time series.
 */
@FunctionalInterface
@Incubating
public interface QuorateListener {

    /** Receives the next event. */
    void onEvent(Event event);

    /**
     * Something that happened in a client. Each recipe has its own events, such as {@link io.quorate.lease.LockEvent},
     * and sessions have {@link io.quorate.spi.SessionEvent}. Ignore the ones that you do not know.
     */
    interface Event {

        /** Returns whether such events occur with each operation. A slow listener loses those first. */
        default boolean isFrequent() {
            return false;
        }

        /** Returns the part of a recipe's name before its first slash: {@code orders} for {@code orders/42}. */
        @ForAuthors
        static String familyOf(String name) {
            int start = name.startsWith("/") ? 1 : 0;
            int end = name.indexOf('/', start);
            // The name of a lock can be any text.
            return Printable.printable(
                    end < 0 ? name.substring(start) : name.substring(start, end), Key.MAX_SEGMENT_BYTES);
        }
    }

    /**
     * The listener was too slow, and events were dropped.
     *
     * @param count the number of events since the last one that the listener received
     */
    record EventsDropped(long count) implements Event {}
}
