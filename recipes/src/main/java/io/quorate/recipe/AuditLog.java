package io.quorate.recipe;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.AuditRecord;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The audit log of a namespace, as one client and one operator write it. Safe for use by many threads.
 *
 * <p>Each record is an entry with a key of its own, so that writers never conflict. Named operators and application
 * code have separate parents and limits, so that a busy application cannot displace an operator's records.
 */
@ForAuthors
public final class AuditLog {

    /** The key above all records. */
    public static final Key ROOT = Key.of("/~audit");

    /** How many records each of the two parts keeps. Concurrent actions may exceed it until the next action. */
    public static final int MAX_RECORDS = 500;

    private static final int MAX_FIELD_LENGTH = 256;
    private static final Key OPERATORS = ROOT.child("operators");
    private static final Key APPLICATIONS = ROOT.child("applications");
    private static final String HEADING = "quorate audit record 1";

    /** The field that only a backup adds, because a restore changes the creation time of a record's entry. */
    private static final String TIME = "time";

    /** A name begins with a rising number, which keeps the order when a restore creates old records again. */
    private static final Pattern NAME = Pattern.compile("[0-9]{12}-.*");

    private static final int DIGITS = 12;
    private static final long MAX_NUMBER = 999_999_999_999L;

    private final String client;

    /** The name of the operator; empty for application code. */
    private final String operator;

    private final String reason;

    /** Counts this client's records. It makes their keys unique if two of them get the same rising number. */
    private final AtomicLong written;

    /** Creates the log of a client with this owner name. Recipes use {@link RecipeContext#auditLog()} instead. */
    public AuditLog(String client) {
        this(requireNonNull(client, "client"), "", "", new AtomicLong());
    }

    private AuditLog(String client, String operator, String reason, AtomicLong written) {
        this.client = client;
        this.operator = operator;
        this.reason = reason;
        this.written = written;
    }

    /**
     * Returns the log of the same client for a named operator.
     *
     * @param name not blank
     * @param why may be empty
     */
    public AuditLog forOperator(String name, String why) {
        if (requireNonNull(name, "name").isBlank()) {
            throw new IllegalArgumentException("the operator's name must not be blank: the audit log shows it");
        }
        return new AuditLog(client, name, requireNonNull(why, "reason"), written);
    }

    /** Returns the stated name of the operator, or the owner name of the client if application code acts. */
    public String actor() {
        return bounded(operator.isEmpty() ? client : operator);
    }

    /** Describes an intervention, such as an eviction. It is always recorded. */
    public AuditedAction action(String action, String target) {
        return new AuditedAction(this, true, action, target, "", reason);
    }

    /** Describes an action that applications also take in their normal work. Only a named operator's is recorded. */
    public AuditedAction routineAction(String action, String target) {
        return new AuditedAction(this, !operator.isEmpty(), action, target, "", reason);
    }

    // ---- writing

    Bytes format(String action, String target, String replaced, String why) {
        return new Fields()
                .put("operator", bounded(operator))
                .put("client", bounded(client))
                .put("action", bounded(action))
                .put("target", bounded(target))
                .put("replaced", bounded(replaced))
                .put("reason", bounded(why))
                .format(HEADING);
    }

    private static String bounded(String text) {
        return printable(text, MAX_FIELD_LENGTH);
    }

    Key parent() {
        return operator.isEmpty() ? APPLICATIONS : OPERATORS;
    }

    /** Begins to delete the oldest records, and returns the key of the next one. The future never fails. */
    CompletableFuture<Key> makeRoom(Session session) {
        return CompletableFuture.completedFuture(parent())
                .thenCompose(parent -> session.list(parent, Listing.Content.NAMES, Read.SYNCED))
                .thenApply(Listing::keys)
                .exceptionally(failure -> List.of())
                .thenApply(keys -> {
                    List<Key> oldest = keys.stream()
                            .sorted(Comparator.comparingLong(AuditLog::numberOf)
                                    .thenComparing(Comparator.naturalOrder()))
                            .limit(Math.max(0, keys.size() - MAX_RECORDS + 1))
                            .toList();
                    delete(session, oldest, session.capabilities().maxCommitSize());
                    return keyAfter(keys, session.id().toString());
                });
    }

    Key keyAfter(List<Key> present, String writer) {
        long last = present.stream().mapToLong(AuditLog::numberOf).max().orElse(0);
        long number = Math.min(last + 1, MAX_NUMBER);
        return parent().child(String.format(Locale.ROOT, "%012d-%s-%d", number, writer, written.incrementAndGet()));
    }

    private static long numberOf(Key key) {
        return NAME.matcher(key.name()).matches() ? Long.parseLong(key.name().substring(0, DIGITS)) : 0;
    }

    /** These commits are not part of the action, which must not fail if another writer deletes the same records. */
    private static void delete(Session session, List<Key> keys, int batchSize) {
        for (int from = 0; from < keys.size(); from += batchSize) {
            List<Key> batch = keys.subList(from, Math.min(keys.size(), from + batchSize));
            List<Op> ops = batch.stream()
                    .<Op>map(key -> new Op.Delete(key, Op.ANY_REVISION))
                    .toList();
            Failures.commit(session, new Commit(List.of(), ops)).whenComplete((done, failure) -> {
                if (failure != null
                        && batch.size() > 1
                        && !CommitFailedException.Reason.NO_SUCH_KEY.isReasonOf(Failures.cause(failure))) {
                    // One entry that cannot be deleted must not keep the others.
                    delete(session, batch, 1);
                }
            });
        }
    }

    // ---- reading

    /** Reads all records, the newest first. It creates nothing. */
    public static CompletableFuture<List<AuditRecord>> read(Session session) {
        return entries(session, OPERATORS).thenCombine(entries(session, APPLICATIONS), (some, others) -> {
            List<AuditRecord> all = new ArrayList<>(Stream.concat(some.stream(), others.stream())
                    .sorted(Comparator.comparingLong(Entry::createRevision))
                    .map(AuditLog::parse)
                    .sorted(Comparator.comparing(AuditRecord::time))
                    .toList());
            Collections.reverse(all);
            return List.copyOf(all);
        });
    }

    private static CompletableFuture<List<Entry>> entries(Session session, Key parent) {
        return session.list(parent, Listing.Content.ENTRIES, Read.SYNCED).thenApply(Listing::entries);
    }

    private static AuditRecord parse(Entry entry) {
        Fields fields = fieldsOf(entry)
                .filter(found -> !found.get("action").isEmpty())
                .orElseGet(() -> new Fields()
                        .put("action", "unreadable")
                        .put("target", entry.key().toString()));
        return new AuditRecord(
                Instant.ofEpochMilli(
                        fields.find(TIME).isPresent()
                                ? fields.number(TIME)
                                : entry.createdAt().toEpochMilli()),
                bounded(fields.get("operator")),
                bounded(fields.get("client")),
                bounded(fields.get("action")),
                bounded(fields.get("target")),
                bounded(fields.get("replaced")),
                bounded(fields.get("reason")));
    }

    private static Optional<Fields> fieldsOf(Entry entry) {
        return entry.optionalValue().flatMap(value -> Fields.parse(HEADING, value));
    }

    /** Returns whether a key belongs to the audit log of this namespace, or to that of a namespace below it. */
    public static boolean contains(Key key) {
        return key.segments().contains(ROOT.name());
    }

    /** Returns the value that a backup stores for a record, which includes its time; empty if it needs no change. */
    public static Optional<Bytes> portableValue(Entry entry) {
        return Optional.of(entry)
                .filter(found -> contains(found.key()))
                .flatMap(AuditLog::fieldsOf)
                .filter(fields -> fields.find(TIME).isEmpty())
                .map(fields ->
                        fields.put(TIME, entry.createdAt().toEpochMilli()).format(HEADING));
    }
}
