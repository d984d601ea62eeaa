package io.quorate.postgres;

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

/**
 * The row that the procedure {@code exchange} returns to a session that lives.
 *
 * @param stamp the stamp of the renewal
 * @param longestTimeout the longest timeout of any session
 * @param isQuarantined whether the writes wait because of a failover
 */
record ReplyRow(Exchange.Reply reply, long stamp, Duration longestTimeout, boolean isQuarantined) {

    /** Reads the row; empty if the session has expired. */
    static Optional<ReplyRow> read(ResultSet row, Exchange exchange) throws SQLException {
        String status = row.getString("status");
        if (row.getObject("revision") == null) {
            return Optional.empty();
        }
        Map<Key, Optional<Entry>> changes = new HashMap<>();
        List<List<Entry>> reads = new ArrayList<>();
        exchange.reads().forEach(read -> reads.add(new ArrayList<>()));
        readEntries(row, reads, changes);

        long revision = row.getLong("revision");
        Exchange.Reply reply = !status.equals("served")
                ? Exchange.Reply.postponed(revision, changes)
                : new Exchange.Reply(revision, results(row, exchange), reads, changes);
        return Optional.of(new ReplyRow(
                reply,
                row.getLong("stamp"),
                Duration.ofMillis(row.getInt("longest_timeout_ms")),
                status.equals("quarantined")));
    }

    private static void readEntries(ResultSet row, List<List<Entry>> reads, Map<Key, Optional<Entry>> changes)
            throws SQLException {
        Array any = row.getArray("positions");
        if (any == null) {
            return;
        }
        Integer[] positions = (Integer[]) any.getArray();
        String[] keys = (String[]) row.getArray("keys").getArray();
        byte[][] values = (byte[][]) row.getArray("values").getArray();
        Long[] created = (Long[]) row.getArray("created").getArray();
        Long[] modified = (Long[]) row.getArray("modified").getArray();
        Long[] owners = (Long[]) row.getArray("owners").getArray();
        Long[] createdAt = (Long[]) row.getArray("created_at_ms").getArray();
        for (int i = 0; i < positions.length; i++) {
            Key key = Key.of(keys[i]);
            Optional<Entry> entry = created[i] == null
                    ? Optional.empty()
                    : Optional.of(new Entry(
                            key,
                            values[i] == null ? null : Bytes.of(values[i]),
                            created[i],
                            modified[i],
                            owners[i] == null ? null : new SessionId(owners[i]),
                            Instant.ofEpochMilli(createdAt[i])));
            if (positions[i] == 0) {
                changes.put(key, entry);
            } else {
                reads.get(positions[i] - 1).add(entry.orElseThrow());
            }
        }
    }

    private static List<Exchange.Result> results(ResultSet row, Exchange exchange) throws SQLException {
        // After an exchange without writes, the row has the results of an earlier one.
        return exchange.writes().isEmpty()
                ? List.of()
                : Stream.of((String[]) row.getArray("results").getArray())
                        .map(ReplyRow::result)
                        .toList();
    }

    /**
     * Reads {@code applied REVISION}, {@code enqueued REVISION NAMES...}, {@code refused REASON INDEX} or {@code full}.
     */
    private static Exchange.Result result(String text) {
        List<String> words = List.of(text.split(" ", -1));
        return switch (words.get(0)) {
            case "applied" -> new Exchange.Result.Applied(Long.parseLong(words.get(1)));
            case "enqueued" ->
                new Exchange.Result.Enqueued(
                        Long.parseLong(words.get(1)),
                        words.stream().skip(2).map(ReplyRow::tickets).toList());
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
