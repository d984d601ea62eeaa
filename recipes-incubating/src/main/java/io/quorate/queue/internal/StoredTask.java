package io.quorate.queue.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The stored form of one version of a task in a task queue: a line of text, and the payload after it. Each change, such
 * as a delivery, replaces the entry by the next version. Task queues and backups both read this format.
 *
 * @param queue the key above the entry
 * @param id identifies the task for ever
 * @param version how often the task was changed
 * @param order the revision at which the task was put; 0 in its first version, which cannot know it
 * @param since when this version was stored
 * @param slot which of the queue's limited places it occupies
 * @param deliveries how often it was taken
 * @param maxDeliveries after how many failed deliveries it is set aside
 * @param released how many of the deliveries do not count as failures, such as one that a clean shutdown ended
 * @param delay how long the consumers wait before they take this version; whole milliseconds
 * @param consumer the name of the ticket of the client that has taken it
 * @param payload the payload; empty if it is so large that it has an entry of its own
 */
public record StoredTask(
        Key queue,
        String id,
        int version,
        long order,
        Instant since,
        int slot,
        int deliveries,
        int maxDeliveries,
        int released,
        Duration delay,
        Optional<String> consumer,
        Optional<Bytes> payload) {

    /** The order in which consumers take tasks. */
    public static final Comparator<StoredTask> OLDEST_FIRST =
            Comparator.comparingLong(StoredTask::order).thenComparing(StoredTask::id);

    /** The highest limit of deliveries that a task can have. */
    public static final int MAX_DELIVERIES = 1_000;

    private static final Pattern NAME = Pattern.compile("~([0-9a-f]+-[0-9]+)\\.([0-9]{1,9})");

    /** Not {@link io.quorate.recipe.Fields}, which holds only text: any bytes follow this line. */
    private static final Pattern HEADING = Pattern.compile("quorate task 2 ([0-9]{1,18}) ([0-9]{1,4}) ([0-9]{1,9})"
            + " ([0-9]{1,9}) (\\S+) (here|apart) ([0-9]{1,9}) ([0-9]{1,9})");

    private static final String NO_CONSUMER = "-";

    /** Returns the id in the key of a task. */
    public static String idOf(Key key) {
        return NAME.matcher(key.name()).replaceFirst("$1");
    }

    /** Reads an entry; empty if it is no task, or one of a release that this one does not know. */
    public static Optional<StoredTask> read(Entry entry) {
        Matcher name = NAME.matcher(entry.key().name());
        if (!name.matches()) {
            return Optional.empty();
        }
        byte[] value = entry.optionalValue().orElse(Bytes.EMPTY).toByteArray();
        int end = 0;
        while (end < value.length && value[end] != '\n') {
            end++;
        }
        Matcher heading = HEADING.matcher(new String(value, 0, end, ISO_8859_1));
        if (end == value.length || !heading.matches()) {
            return Optional.empty();
        }
        long order = Long.parseLong(heading.group(1));
        Bytes payload = Bytes.of(Arrays.copyOfRange(value, end + 1, value.length));
        return Optional.of(new StoredTask(
                entry.key().parent().orElseThrow(),
                name.group(1),
                Integer.parseInt(name.group(2)),
                order == 0 ? entry.createRevision() : order,
                entry.createdAt(),
                Integer.parseInt(heading.group(2)),
                Integer.parseInt(heading.group(3)),
                Integer.parseInt(heading.group(4)),
                Integer.parseInt(heading.group(7)),
                Duration.ofMillis(Long.parseLong(heading.group(8))),
                Optional.of(heading.group(5)).filter(consumer -> !consumer.equals(NO_CONSUMER)),
                Optional.of(payload).filter(here -> heading.group(6).equals("here"))));
    }

    /**
     * Returns the value of a task for a backup: it contains the task's place in the order, which otherwise follows from
     * the revision of its entry. Empty for any other entry.
     */
    public static Optional<Bytes> portableValue(Entry entry) {
        return read(entry).map(StoredTask::value);
    }

    /** Returns the key of this version, which no other version and no other task ever has. */
    public Key key() {
        return queue.child("~" + id + "." + version);
    }

    /** Returns the value of the entry. */
    public Bytes value() {
        byte[] heading = String.join(
                        " ",
                        "quorate task 2",
                        Long.toString(order),
                        Integer.toString(slot),
                        Integer.toString(deliveries),
                        Integer.toString(maxDeliveries),
                        consumer.orElse(NO_CONSUMER),
                        payload.isPresent() ? "here" : "apart",
                        Integer.toString(released),
                        delay.toMillis() + "\n")
                .getBytes(ISO_8859_1);
        byte[] content = payload.orElse(Bytes.EMPTY).toByteArray();
        byte[] value = Arrays.copyOf(heading, heading.length + content.length);
        System.arraycopy(content, 0, value, heading.length, content.length);
        return Bytes.of(value);
    }

    /**
     * Returns the next version.
     *
     * @param newQueue the key above it
     * @param newDeliveries how often the task was taken by then
     * @param newReleased how many of these deliveries ended without a failure
     * @param newConsumer the name of the ticket of the client that takes it, if one does
     */
    public StoredTask next(
            Key newQueue, int newDeliveries, int newReleased, Duration newDelay, Optional<String> newConsumer) {
        return new StoredTask(
                newQueue,
                id,
                version + 1,
                order,
                since,
                slot,
                newDeliveries,
                maxDeliveries,
                newReleased,
                newDelay,
                newConsumer,
                payload);
    }

    /** Returns how many deliveries have failed, unless the present consumer finishes or releases the task. */
    public int failures() {
        return deliveries - released;
    }

    /** Returns whether the task is set aside unless its present consumer finishes or releases it. */
    public boolean isExhausted() {
        return failures() >= maxDeliveries;
    }
}
