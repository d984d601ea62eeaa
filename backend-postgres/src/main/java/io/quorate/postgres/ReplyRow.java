package io.quorate.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.spi.TicketName;
import io.quorate.spi.kit.Exchange;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the row that the stored procedure {@code exchange} returns for one round trip of a live session. Each further
 * column would cost the server time, so it has only one, with an array of pairs:
 *
 * <pre>
 * REVISION LONGEST_TIMEOUT IS_QUARANTINED STAMP IS_SERVED ORIGIN EPOCH_STAMP FLUSH   the results, between semicolons
 * POSITION CREATED MODIFIED OWNER CREATED_AT KEY                                     the value
 * POSITION "omitted" BYTES, and after two empty words, the KEY of a change
 * ...
 * </pre>
 *
 * <p>An entry belongs to the read with a position from 1, or to the changes at 0. A removed one has only its key. In
 * place of its value, a removed ticket has the key of the first ticket that is left in its queue. The changes are those
 * of the session's watches. IS_SERVED is false if the server has only renewed the session, and has postponed the
 * exchange. FLUSH is {@code off} if the commit has not waited for the disk, and is missing otherwise.
 *
 * <p>A read that exceeds the {@link ReplyLimit} has one line with its size instead of its entries. If the changes
 * exceed the limit, each change with a value has such a line.
 *
 * @param stamp the rising number that the server gave to this renewal of the session
 * @param longestTimeout the longest timeout of any session
 * @param isQuarantined whether the writes wait because of a failover
 * @param origin identifies the database. It can change during a session, as in a {@code pg_upgrade}
 * @param epochStamp the first stamp since the last failover or restore
 */
record ReplyRow(
        Exchange.Reply reply,
        long stamp,
        Duration longestTimeout,
        boolean isQuarantined,
        String origin,
        long epochStamp) {

    /**
     * Reads the row; empty if the session has expired. With {@code onlyRenews}, the call has replaced a failed exchange
     * by a mere renewal, so the reply counts as postponed.
     */
    static Optional<ReplyRow> read(ResultSet row, Exchange exchange, boolean onlyRenews, long limitBytes)
            throws SQLException {
        Array array = row.getArray(1);
        if (array == null) {
            return Optional.empty();
        }
        byte[][][] lines = (byte[][][]) array.getArray();
        Map<Key, Optional<Entry>> changes = new HashMap<>();
        Map<Key, Key> firstTickets = new HashMap<>();
        Map<Integer, BackendUnavailableException> omittedReads = new HashMap<>();
        Map<Key, BackendUnavailableException> omittedChanges = new HashMap<>();
        BackendUnavailableException changesFailure = null;
        List<List<Entry>> reads = new ArrayList<>();
        exchange.reads().forEach(read -> reads.add(new ArrayList<>()));
        for (int i = 1; i < lines.length; i++) {
            String[] words = new String(lines[i][0], UTF_8).split(" ", 6);
            int position = Integer.parseInt(words[0]);
            boolean isOmitted = words[1].equals("omitted");
            if (isOmitted && position == 0) {
                if (changesFailure == null) {
                    changesFailure = tooLarge("the changed data of the watched keys", words[2], limitBytes);
                }
                omittedChanges.put(Key.of(words[5]), changesFailure);
            } else if (isOmitted) {
                Key key = exchange.reads().get(position - 1).range().key();
                omittedReads.put(position - 1, tooLarge("the data at and below " + key, words[2], limitBytes));
            } else if (position == 0) {
                Key key = Key.of(words[5]);
                Optional<Entry> entry = entry(words, lines[i][1]);
                changes.put(key, entry);
                if (entry.isEmpty() && lines[i][1] != null) {
                    firstTickets.put(key, Key.of(new String(lines[i][1], UTF_8)));
                }
            } else {
                reads.get(position - 1).add(entry(words, lines[i][1]).orElseThrow());
            }
            // The entry has its own copy of the value.
            lines[i][1] = null;
        }

        String[] state = new String(lines[0][0], UTF_8).split(" ", -1);
        long revision = Long.parseLong(state[0]);
        boolean isServed = state[4].equals("t") && !onlyRenews;
        boolean isFlushed = state.length == 7;
        Exchange.Omissions omissions = new Exchange.Omissions(omittedReads, omittedChanges);
        Exchange.Reply reply = isServed
                ? new Exchange.Reply(
                        revision,
                        results(lines[0][1], exchange),
                        reads,
                        changes,
                        firstTickets,
                        omissions,
                        false,
                        isFlushed)
                : new Exchange.Reply(revision, List.of(), List.of(), changes, Map.of(), omissions, true, true);
        return Optional.of(new ReplyRow(
                reply,
                Long.parseLong(state[3]),
                Duration.ofMillis(Long.parseLong(state[1])),
                state[2].equals("t"),
                state[5],
                Long.parseLong(state[6])));
    }

    private static BackendUnavailableException tooLarge(String what, String bytes, long limitBytes) {
        return SqlFailures.unavailable(
                BackendUnavailableException.Reason.OVERLOADED,
                what + " is too large for this client: it has " + bytes + " bytes, and all reads of one request may"
                        + " have " + limitBytes + " together; store less there, or give the JVM more heap with -Xmx");
    }

    private static Optional<Entry> entry(String[] words, byte @Nullable [] value) {
        if (words[1].isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Entry(
                Key.of(words[5]),
                value == null ? null : Bytes.of(value),
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                words[3].isEmpty() ? null : new SessionId(Long.parseLong(words[3])),
                Instant.ofEpochMilli(Long.parseLong(words[4]))));
    }

    private static List<Exchange.Result> results(byte[] all, Exchange exchange) {
        // After an exchange without writes, the row has the results of an earlier one. After a repetition of releases,
        // it may have those of a later one, which may be none.
        return exchange.writes().isEmpty() || all.length == 0
                ? List.of()
                : Stream.of(new String(all, UTF_8).split(";", -1))
                        .map(ReplyRow::result)
                        .toList();
    }

    /**
     * Reads {@code applied REVISION}, {@code enqueued REVISION NAMES...}, {@code occupied NAMES...}, {@code refused
     * REASON INDEX} or {@code full}.
     */
    private static Exchange.Result result(String text) {
        List<String> words = List.of(text.split(" ", -1));
        return switch (words.get(0)) {
            case "applied" -> new Exchange.Result.Applied(Long.parseLong(words.get(1)));
            case "enqueued" ->
                new Exchange.Result.Enqueued(
                        Long.parseLong(words.get(1)),
                        words.stream().skip(2).map(ReplyRow::tickets).toList());
            case "occupied" ->
                new Exchange.Result.Occupied(
                        words.stream().skip(1).map(ReplyRow::tickets).toList());
            case "refused" ->
                new Exchange.Result.Refused(
                        CommitFailedException.Reason.valueOf(words.get(1)), Integer.parseInt(words.get(2)));
            case "full" ->
                new Exchange.Result.Failed(SqlFailures.unavailable(
                        BackendUnavailableException.Reason.STORAGE_FULL,
                        "the disk of PostgreSQL is full; free some space"));
            default -> throw new IllegalStateException("the server returned a result of an unknown kind");
        };
    }

    private static List<TicketName> tickets(String names) {
        return Stream.of(names.split(",", -1))
                .flatMap(name -> TicketName.parse(name).stream())
                .toList();
    }
}
