package io.quorate.embedded.internal.zab;

import java.util.ArrayList;
import java.util.List;

/**
 * The outline of a log: its base, the start of each epoch, and its end.
 *
 * <p>A follower reports it to a new leader (message ACKEPOCH). An epoch is the term of one leader, and begins with a
 * NEWLEADER record. The outline is sufficient to find the last common record of two logs. Its invariants:
 *
 * <ol>
 *   <li>The log contains all records with indexes in {@code (base.index, end.index]}.
 *   <li>{@code base} is the genesis, or the point of a snapshot that replaces all earlier records.
 *   <li>{@code epochStarts} are the points of the NEWLEADER records after {@code base}. Their epochs and indexes
 *       increase.
 *   <li>The epoch of {@code end} is that of the last epoch start, or of {@code base} if there is none.
 * </ol>
 *
 * @param base the point after which the log begins
 * @param epochStarts the points of the NEWLEADER records in the log
 * @param end the point of the last record, or {@code base} if there is none
 */
public record History(LogPoint base, List<LogPoint> epochStarts, LogPoint end) {

    /** The history of a new member. */
    public static final History EMPTY = new History(LogPoint.GENESIS, List.of(), LogPoint.GENESIS);

    /** Checks the invariants above. */
    public History {
        epochStarts = List.copyOf(epochStarts);
        LogPoint previous = base;
        for (LogPoint start : epochStarts) {
            if (start.epoch() <= previous.epoch() || start.index() <= previous.index()) {
                throw new IllegalArgumentException("epoch start " + start + " does not follow " + previous);
            }
            previous = start;
        }
        if (end.epoch() != previous.epoch() || end.index() < previous.index()) {
            throw new IllegalArgumentException(
                    "history cannot end at " + end + ": its last epoch starts at " + previous);
        }
    }

    /** Returns this history, extended or shortened to {@code newEnd} within its last epoch. */
    History endingAt(LogPoint newEnd) {
        return new History(base, epochStarts, newEnd);
    }

    /** Returns this history with one more record, which begins an epoch. */
    History startingEpoch(LogPoint start) {
        List<LogPoint> starts = new ArrayList<>(epochStarts);
        starts.add(start);
        return new History(base, starts, start);
    }

    /** Returns this history after the removal of all records up to {@code newBase}. */
    History compactedTo(LogPoint newBase) {
        return new History(
                newBase,
                epochStarts.stream().filter(s -> s.index() > newBase.index()).toList(),
                end.index() < newBase.index() ? newBase : end);
    }

    /** Returns the number of stretches. Each belongs to one epoch, and the first begins at {@code base}. */
    int stretches() {
        return epochStarts.size() + 1;
    }

    /** Returns the first point of a stretch, which is {@code base} for the first one. */
    LogPoint startOf(int stretch) {
        return stretch == 0 ? base : epochStarts.get(stretch - 1);
    }

    /** Returns the last index of a stretch. */
    long lastIndexOf(int stretch) {
        return stretch == epochStarts.size()
                ? end.index()
                : epochStarts.get(stretch).index() - 1;
    }
}
