package io.quorate.postgres;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.spi.kit.Exchange;
import io.quorate.spi.kit.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes an {@link Exchange}, one round trip of a session, for the stored procedure {@code exchange}. Each step is one
 * index of four parallel arrays, as this table shows. The reads follow the writes.
 *
 * <pre>
 * action                 key      value  number
 * watch, unwatch         key             depth
 * commit                                 how many guards and operations follow
 *   guard, delete        key             expected revision
 *   create, create owned key      value
 *   update               key      value  expected revision
 * enqueue, try, full     label    value  how many queues follow
 *   queue                key             1 to list the tickets ahead
 * dequeue                ticket
 * read, read keys        key             depth
 * read names             key             depth; stops at a limit
 * limit                                  how many bytes of entries the reply may have
 * after                                  the exchange that the server must have applied
 * release                                asks for a reply without a flush
 * </pre>
 */
final class Steps {

    private record Step(String action, String key, @Nullable Bytes value, long number) {}

    private final List<Step> steps = new ArrayList<>();
    private final List<Integer> writes = new ArrayList<>();
    private final Set<String> above = new HashSet<>();
    private final boolean hasChanges;

    /**
     * Whether the last attempt found the disk full. Each enqueue is then sent as {@code full}, which the server refuses
     * without trying. Unlike a commit, an enqueue has no subtransaction, so its error would fail the whole exchange.
     */
    private final boolean isDiskFull;

    Steps(Exchange exchange, boolean isDiskFull, long replyBytes) {
        this.isDiskFull = isDiskFull;
        exchange.watched().forEach(range -> add("watch", range));
        exchange.unwatched().forEach(range -> add("unwatch", range));
        int firstWrite = steps.size();
        exchange.writes().forEach(this::add);
        steps.subList(firstWrite, steps.size()).forEach(step -> addLineage(step.key()));
        hasChanges = !steps.isEmpty();
        exchange.reads().forEach(read -> add(actionOf(read), read.range()));
        steps.add(new Step("limit", "", null, replyBytes));
    }

    /** Lets the server postpone the exchange unless it has applied an earlier one. 0 stands for none. */
    Steps after(long number) {
        if (number != 0) {
            steps.add(new Step("after", "", null, number));
        }
        return this;
    }

    /** Lets the server reply without a flush, to an exchange that {@linkplain UnflushedReleases#isRelease may}. */
    Steps skippingFlush(boolean skips) {
        if (skips) {
            steps.add(new Step("release", "", null, 0));
        }
        return this;
    }

    private static String actionOf(Exchange.Read read) {
        if (read.needsValues()) {
            return "read";
        }
        return read.isBounded() ? "read names" : "read keys";
    }

    private void addLineage(String key) {
        above.add("/");
        for (String rest = key; rest.startsWith("/"); rest = rest.substring(0, rest.lastIndexOf('/'))) {
            above.add(rest);
        }
    }

    private void add(String action, KeyRange range) {
        int depth = switch (range.depth()) {
            case ENTRY -> 0;
            case CHILDREN -> 1;
            case SUBTREE -> 2;
        };
        add(action, range.key(), null, depth);
    }

    private void add(Exchange.Write write) {
        writes.add(steps.size() + 1);
        switch (write) {
            case Exchange.Write.Apply apply -> {
                Commit commit = apply.commit();
                steps.add(new Step(
                        "commit",
                        "",
                        null,
                        (long) commit.guards().size() + commit.ops().size()));
                commit.guards().forEach(guard -> add("guard", guard.key(), null, expectedRevision(guard)));
                commit.ops().forEach(this::add);
            }
            case Exchange.Write.Enqueue enqueue -> add("enqueue", enqueue);
            case Exchange.Write.EnqueueIfEmpty attempt -> add("try", attempt.enqueue());
            case Exchange.Write.Dequeue dequeue -> add("dequeue", dequeue.ticket(), null, 0);
        }
    }

    private void add(String action, Exchange.Write.Enqueue enqueue) {
        steps.add(new Step(
                isDiskFull ? "full" : action,
                enqueue.label(),
                enqueue.value(),
                enqueue.queues().size()));
        enqueue.queues().forEach(queue -> add("queue", queue, null, enqueue.listsAhead() ? 1 : 0));
    }

    private void add(Op op) {
        if (op instanceof Op.Create create) {
            add(create.lifetime() == Op.Lifetime.SESSION ? "create owned" : "create", op.key(), create.value(), 0);
        } else if (op instanceof Op.Update update) {
            add("update", op.key(), update.value(), update.expectedRevision());
        } else {
            add("delete", op.key(), null, ((Op.Delete) op).expectedRevision());
        }
    }

    private void add(String action, Key key, @Nullable Bytes value, long number) {
        steps.add(new Step(action, key.toString(), value, number));
    }

    /** Returns the revision that a guard demands of its key. */
    static long expectedRevision(Guard guard) {
        // No entry has a negative revision, and -1 would accept any.
        return guard instanceof Guard.Unchanged unchanged ? Math.max(0, unchanged.modRevision()) : Op.ANY_REVISION;
    }

    /** Returns the first step of each write, counted from 1, or null if the exchange changes nothing. */
    int @Nullable [] writes() {
        return hasChanges ? writes.stream().mapToInt(Integer::intValue).toArray() : null;
    }

    /** Returns the keys at and above the written ones. Only a watch on one of them can match a write. */
    String[] above() {
        return above.toArray(String[]::new);
    }

    String[] actions() {
        return steps.stream().map(Step::action).toArray(String[]::new);
    }

    String[] keys() {
        return steps.stream().map(Step::key).toArray(String[]::new);
    }

    byte[][] values() {
        return steps.stream()
                .map(step -> step.value() == null ? null : step.value().toByteArray())
                .toArray(byte[][]::new);
    }

    long[] numbers() {
        return steps.stream().mapToLong(Step::number).toArray();
    }
}
