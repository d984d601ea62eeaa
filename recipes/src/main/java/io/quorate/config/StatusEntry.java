package io.quorate.config;

import static io.quorate.internal.Printable.printable;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionId;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Fields;
import io.quorate.spi.Listing;
import io.quorate.spi.Session;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Publishes the status of one watcher, or one of its answers, in an entry that its session owns. There is at most one
 * write at a time; the next one includes all changes since. Confined to the serial executor of the watcher.
 */
final class StatusEntry {

    private static final Logger log = EscapingLogger.of(StatusEntry.class);

    private static final String HEADING = "quorate configuration status 1";
    private static final int MAX_LIST = 100;

    /** The length at which a text is cut. */
    static final int MAX_TEXT = 1024;

    private final Key parent;
    private final String watcherId;
    private final Executor executor;
    private @Nullable Session session;
    private @Nullable Bytes wanted;
    private @Nullable Bytes written;
    private boolean exists;
    private boolean writing;
    private boolean pausing;
    private boolean closed;

    StatusEntry(Key parent, String watcherId, Executor executor) {
        this.parent = parent;
        this.watcherId = watcherId;
        this.executor = executor;
    }

    /** Continues with another session. The entry of the last one no longer exists. */
    void use(Session another) {
        if (session != another) {
            session = another;
            exists = false;
            written = null;
            writing = false;
            resume();
        }
    }

    /** Returns the value of a status entry. */
    static Bytes format(
            String owner, Optional<? extends ConfigSnapshot<?>> current, Optional<ConfigWatcher.Rejection> rejection) {
        Fields fields = new Fields().put("owner", owner).put("revision", -1);
        current.ifPresent(snapshot -> fields.put("revision", snapshot.revision())
                .put("origin", snapshot.origin().name()));
        rejection.ifPresent(refused -> fields.put("refused", refused.revision())
                .put("reason", printable(String.join("; ", refused.reasons()), MAX_TEXT)));
        current.ifPresent(snapshot -> putList(fields, "ignored", snapshot.ignoredKeys().stream()));
        return fields.format(HEADING);
    }

    /** Adds the first {@value #MAX_LIST} texts as a field. */
    static void putList(Fields fields, String name, Stream<String> texts) {
        fields.put(
                name,
                texts.limit(MAX_LIST).map(text -> printable(text, MAX_TEXT)).collect(Collectors.joining("\n")));
    }

    /** Reads a field of {@link #putList}. */
    static List<String> list(Fields fields, String name) {
        return fields.get(name).lines().toList();
    }

    /** Returns an entry beside this one, in the same session. */
    StatusEntry sibling(String suffix) {
        StatusEntry sibling = new StatusEntry(parent, watcherId + suffix, executor);
        sibling.session = session;
        return sibling;
    }

    /** Writes a value, as soon as there is a session. */
    void publish(Bytes value) {
        wanted = value;
        write();
    }

    /** Removes the entry. */
    void close() {
        closed = true;
        Session current = session;
        if (exists && current != null && !current.state().isTerminal()) {
            Commit removal = Commit.builder().delete(key(current)).build();
            Failures.retryUntilServed(current, () -> current.commit(removal));
        }
    }

    /** Reads the status of a watcher; empty if the entry has another format. */
    static Optional<ConfigPublisher.Status.Instance> parse(Entry entry) {
        return entry.optionalValue()
                .flatMap(value -> Fields.parse(HEADING, value))
                .map(fields -> new ConfigPublisher.Status.Instance(
                        fields.get("owner"),
                        Objects.requireNonNullElse(entry.owner(), new SessionId(0)),
                        fields.number("revision"),
                        fields.find("origin").flatMap(StatusEntry::origin),
                        fields.find("reason")
                                .map(reason -> new ConfigPublisher.Status.Refusal(fields.number("refused"), reason)),
                        list(fields, "ignored")));
    }

    /** Reads the statuses in a listing. */
    static List<ConfigPublisher.Status.Instance> instances(Listing listing) {
        return listing.entries().stream()
                .flatMap(entry -> parse(entry).stream())
                .toList();
    }

    private void write() {
        Session current = session;
        Bytes value = wanted;
        if (closed || writing || pausing || current == null || value == null || Objects.equals(value, written)) {
            return;
        }
        Key key = key(current);
        Commit.Builder commit = Commit.builder();
        if (exists) {
            commit.update(key, value);
        } else {
            commit.createOwned(key, value);
        }
        writing = true;
        Failures.commit(current, commit.build())
                .whenComplete((result, failure) -> executor.execute(() -> {
                    if (current == session) {
                        writing = false;
                        wrote(current, value, failure);
                    }
                }));
    }

    private void wrote(Session on, Bytes value, @Nullable Throwable failure) {
        if (failure == null) {
            exists = true;
            written = value;
            if (closed) {
                close();
            }
            write();
            return;
        }
        QuorateException cause = Failures.of(failure);
        if (CommitFailedException.Reason.NO_SUCH_KEY.isReasonOf(cause)
                || CommitFailedException.Reason.KEY_EXISTS.isReasonOf(cause)) {
            // Another client has deleted the entry, or a reply was lost. The other operation will succeed.
            exists = CommitFailedException.Reason.KEY_EXISTS.isReasonOf(cause);
            write();
        } else if (cause instanceof BackendUnavailableException) {
            // Without its status, a publisher would take this instance for absent or outdated.
            pausing = true;
            Failures.retryLater(on, () -> executor.execute(this::resume));
        } else {
            log.debug("The status of a configuration was not published; the next change tries again", cause);
        }
    }

    private void resume() {
        pausing = false;
        write();
    }

    private Key key(Session current) {
        return parent.child(current.id() + "-" + watcherId);
    }

    private static Optional<ConfigSnapshot.Origin> origin(String name) {
        return Arrays.stream(ConfigSnapshot.Origin.values())
                .filter(origin -> origin.name().equals(name))
                .findFirst();
    }
}
