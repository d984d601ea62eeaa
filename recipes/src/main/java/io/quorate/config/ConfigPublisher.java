package io.quorate.config;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.CommitFailedException;
import io.quorate.ForAuthors;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.SessionId;
import io.quorate.TimeoutExceededException;
import io.quorate.TooLargeException;
import io.quorate.Watcher;
import io.quorate.internal.Printable;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeHost;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Publishes a configuration: changes many keys at once, which watchers see as a whole or not at all.
 *
 * <p>The running instances {@linkplain #check check} each update first, with their own codecs and validators. If one of
 * them refuses it, or if none knows one of its keys, nothing is published.
 *
 * <p>A publish of any size is atomic. If it fits into one commit, the publisher changes the keys in place. A larger one
 * is first written to other keys, and a last commit then makes these current. Each publish leaves a record of the whole
 * configuration with its author and comment. The history keeps the newest {@value ConfigUpdate#HISTORY_LIMIT}.
 *
 * <p>Safe for use by many threads and processes: if two publish an update of the same revision, one of them fails. The
 * blocking methods wait at most for the operation timeout of the client. They must not be called on an event loop, and
 * throw {@link IllegalStateException} there. Futures complete on the callback executor of the client.
 */
public interface ConfigPublisher {

    /** The key above the current contents of all configurations. */
    @ForAuthors
    Key ROOT = Key.of("/config");

    /**
     * Returns a publisher of the configuration of a name. It needs no closing.
     *
     * @throws InvalidKeyException if the name breaks the grammar of keys
     * @throws SessionClosedException if the client is closed
     */
    static ConfigPublisher of(RecipeHost host, String name) {
        requireNonNull(name, "name");
        host.context().ensureNotClosed();
        return new TreePublisher(host.context(), name);
    }

    /**
     * Watches the contents of all published configurations by their names. For tools.
     *
     * @throws SessionClosedException if the client is closed
     */
    @ForAuthors
    static Watcher<SortedMap<String, Content>> watchAll(RecipeHost host) {
        return CachingWatcher.start(
                host, "all configurations", ROOT.toString(), ROOT, Projection.byName(ROOT, ContentProjection::new));
    }

    /**
     * Watches which instance runs which revision of all configurations, by the names of the configurations. For tools.
     *
     * @throws SessionClosedException if the client is closed
     */
    @ForAuthors
    static Watcher<SortedMap<String, List<Status.Instance>>> watchAllInstances(RecipeHost host) {
        Key root = ConfigKeys.STATUSES;
        return CachingWatcher.start(
                host,
                "all instances of configurations",
                root.toString(),
                root,
                Projection.byName(root, key -> new InstancesProjection()));
    }

    /** Returns the name of the configuration. */
    String name();

    /** Reads the published configuration, whether or not any instance accepts it. */
    CompletableFuture<Content> currentAsync();

    /**
     * Reads the published configuration, whether or not any instance accepts it.
     *
     * @throws TimeoutExceededException if the backend did not answer in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    Content current() throws InterruptedException;

    /**
     * Publishes an update. The future fails as {@link #publish} does. Cancelling it does not cancel the publish.
     *
     * @throws InvalidKeyException if a key breaks the grammar of keys, or its first segment begins with a dot; nothing
     *     was sent
     */
    CompletableFuture<Publication> publishAsync(ConfigUpdate update);

    /**
     * Publishes an update.
     *
     * @throws InvalidKeyException if a key breaks the grammar of keys, or its first segment begins with a dot
     * @throws TooLargeException if a value exceeds the limit of the backend
     * @throws ConfigRefusedException if the running instances refuse it
     * @throws CommitFailedException if the update names a revision that is not current. Read the configuration again,
     *     and decide again
     * @throws InvalidConfigException if a newer version of Quorate has published the configuration, or it is damaged.
     *     Also if a canary with other values is running, or the instances of a new canary are not
     * @throws OutcomeUnknownException if the backend did not answer in time; it may have been published
     * @throws InterruptedException if the thread is interrupted while it waits; it may have been published
     */
    Publication publish(ConfigUpdate update) throws InterruptedException;

    /** Lets the running instances check an update. See {@link #check}. */
    CompletableFuture<ConfigCheck> checkAsync(ConfigUpdate update);

    /**
     * Lets the running instances check an update, and publishes nothing. Asks the watchers that publish their status;
     * for a canary, only those of its instances. Returns when all have answered, or after the
     * {@linkplain ConfigUpdate#checkWithin timeout of the check}. Fails for an invalid key, size or revision as
     * {@link #publish} does.
     *
     * @throws TimeoutExceededException if the backend did not answer in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    ConfigCheck check(ConfigUpdate update) throws InterruptedException;

    /** Ends the canary. See {@link #withdrawCanary}. */
    CompletableFuture<Boolean> withdrawCanaryAsync();

    /**
     * Ends the canary, so that its instances return to the published revision.
     *
     * @return false if no canary was running
     * @throws OutcomeUnknownException if the backend did not answer in time; it may have been withdrawn
     * @throws InterruptedException if the thread is interrupted while it waits; it may have been withdrawn
     */
    boolean withdrawCanary() throws InterruptedException;

    /** Reads the publications in the history, the newest first. */
    CompletableFuture<List<Publication>> historyAsync();

    /**
     * Reads the publications in the history, the newest first.
     *
     * @throws TimeoutExceededException if the backend did not answer in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    List<Publication> history() throws InterruptedException;

    /** Publishes the configuration of an earlier revision again. See {@link #rollbackTo}. */
    CompletableFuture<Publication> rollbackToAsync(long revision, String author);

    /**
     * Publishes the configuration of an earlier revision again, as a new revision. It replaces the current one
     * completely. {@link ConfigUpdate#rollbackTo} has further options.
     *
     * @param author the name of the person; at most 128 characters
     * @throws IllegalArgumentException if the author is too long
     * @throws ConfigRefusedException if a running instance refuses that revision
     * @throws InvalidConfigException if the history does not keep that revision, naming those that it keeps
     * @throws OutcomeUnknownException if the backend did not answer in time; it may have been published
     * @throws InterruptedException if the thread is interrupted while it waits; it may have been published
     */
    Publication rollbackTo(long revision, String author) throws InterruptedException;

    /** Compares two revisions. See {@link #diff}. */
    CompletableFuture<Difference> diffAsync(long from, long to);

    /**
     * Compares the configurations of two revisions, which are current, the canary or in the history.
     *
     * @throws InvalidConfigException if the history does not keep one of them, naming those that it keeps
     * @throws TimeoutExceededException if the backend did not answer in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    Difference diff(long from, long to) throws InterruptedException;

    /** Reads which instance runs which revision. */
    CompletableFuture<Status> statusAsync();

    /**
     * Reads which instance runs which revision, and why it refused another one. Shows the instances with a live session
     * whose watcher publishes its status.
     *
     * @throws TimeoutExceededException if the backend did not answer in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    Status status() throws InterruptedException;

    /**
     * A configuration as published, undecoded.
     *
     * @param revision the revision of the last commit that changed it; 0 if nothing is published
     * @param entries all keys and values
     */
    record Content(long revision, ConfigEntries entries) {}

    /**
     * A publish in the history.
     *
     * @param revision the revision of its commit
     * @param number its number among the publishes of this configuration, counted from 1. A canary has that of the next
     *     publish, and is not in the history
     * @param author the author, as the publisher named it
     * @param comment the reason, as the publisher gave it
     * @param publishedAt the time by the clock of the backend; for display
     * @param check the answers of the instances; empty for a forced publish and in the history. It does not count for
     *     equality, so a result equals its record in the history
     */
    record Publication(
            long revision,
            long number,
            String author,
            String comment,
            Instant publishedAt,
            Optional<ConfigCheck> check) {

        Publication with(ConfigCheck result) {
            return new Publication(revision, number, author, comment, publishedAt, Optional.of(result));
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Publication that
                    && revision == that.revision
                    && number == that.number
                    && author.equals(that.author)
                    && comment.equals(that.comment)
                    && publishedAt.equals(that.publishedAt);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(revision);
        }

        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A revision that only some instances run.
     *
     * @param content its revision and the whole configuration
     * @param instances the owner names of these instances. They need not be running any more
     * @param author the author, as the publisher named it
     * @param comment the reason, as the publisher gave it
     */
    record Canary(Content content, List<String> instances, String author, String comment) {

        /** Copies the list. */
        public Canary {
            instances = List.copyOf(instances);
        }

        /** Returns the revision, which {@link ConfigUpdate#promote} and {@link ConfigPublisher#diff} accept. */
        public long revision() {
            return content.revision();
        }

        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /** The difference between two configurations. */
    record Difference(Content from, Content to) {

        /** Returns the keys that only the later configuration has. */
        public Set<String> added() {
            Set<String> keys = new TreeSet<>(to.entries().keys());
            keys.removeAll(from.entries().keys());
            return keys;
        }

        /** Returns the keys that only the earlier configuration has. */
        public Set<String> removed() {
            Set<String> keys = new TreeSet<>(from.entries().keys());
            keys.removeAll(to.entries().keys());
            return keys;
        }

        /** Returns the keys that both have, with different values. */
        public Set<String> modified() {
            Set<String> keys = from.entries().differenceTo(to.entries());
            keys.retainAll(from.entries().keys());
            keys.retainAll(to.entries().keys());
            return keys;
        }

        /** Returns the earlier value of a key. */
        public Optional<Bytes> before(String key) {
            return Optional.ofNullable(from.entries().asMap().get(key));
        }

        /** Returns the later value of a key. */
        public Optional<Bytes> after(String key) {
            return Optional.ofNullable(to.entries().asMap().get(key));
        }

        /** Returns one line that names each key with {@code +}, {@code -} or {@code *}, and without values. */
        @Override
        public String toString() {
            StringBuilder line = new StringBuilder(from.revision() + " -> " + to.revision());
            removed().forEach(key -> line.append(", - ").append(printable(key)));
            added().forEach(key -> line.append(", + ").append(printable(key)));
            modified().forEach(key -> line.append(", * ").append(printable(key)));
            return line.toString();
        }
    }

    /**
     * The instances that watch a configuration, and the revision that each of them runs.
     *
     * @param revision the published revision; 0 if nothing is published
     * @param instances the instances with a live session, in the order in which they appeared
     * @param canary the running canary
     */
    record Status(long revision, List<Instance> instances, Optional<Canary> canary) {

        /** Copies the list. */
        public Status {
            instances = List.copyOf(instances);
        }

        /** Creates a status without a canary. */
        public Status(long revision, List<Instance> instances) {
            this(revision, instances, Optional.empty());
        }

        /**
         * One watcher of the configuration.
         *
         * @param owner the owner name of its client
         * @param session the session of its client
         * @param revision the revision that it runs; -1 for none
         * @param origin where it read that revision; empty for none
         * @param refusal the newest state if the watcher refused it
         * @param ignoredKeys the keys of its revision that it does not know; at most 100
         */
        public record Instance(
                String owner,
                SessionId session,
                long revision,
                Optional<ConfigSnapshot.Origin> origin,
                Optional<Refusal> refusal,
                List<String> ignoredKeys) {

            /** Escapes foreign text in the owner name and the keys. */
            public Instance {
                owner = printable(owner);
                ignoredKeys = ignoredKeys.stream().map(Printable::printable).toList();
            }
        }

        /**
         * A state that an instance refused.
         *
         * @param revision its revision
         * @param reason everything that is wrong with it, abbreviated if it is long
         */
        public record Refusal(long revision, String reason) {

            /** Escapes foreign text in the reason. */
            public Refusal {
                reason = printable(reason);
            }
        }

        /** Returns the instances that run the published revision. */
        public List<Instance> upToDate() {
            return instances.stream()
                    .filter(instance -> instance.revision() == revision)
                    .toList();
        }

        /** Returns the instances that run the canary. */
        public List<Instance> onCanary() {
            return instances.stream().filter(this::runsCanary).toList();
        }

        private boolean runsCanary(Instance instance) {
            return canary.isPresent() && canary.get().revision() == instance.revision();
        }

        /** Returns the instances that refused the newest state they saw. */
        public List<Instance> refusing() {
            return instances.stream()
                    .filter(instance -> instance.refusal().isPresent())
                    .toList();
        }

        /** Returns one sentence, such as {@code 3 of 5 instances run revision 17; b, c kept 16: limit: missing}. */
        @Override
        public String toString() {
            String line = upToDate().size() + " of " + instances.size() + " instances run revision " + revision;
            String others = instances.stream()
                    .filter(instance -> instance.revision() != revision)
                    .collect(Collectors.groupingBy(this::describe, TreeMap::new, Collectors.toList()))
                    .entrySet()
                    .stream()
                    .map(group -> group.getValue().stream().map(Instance::owner).collect(Collectors.joining(", ")) + " "
                            + group.getKey())
                    .collect(Collectors.joining("; "));
            return others.isEmpty() ? line : line + "; " + others;
        }

        private String describe(Instance instance) {
            String verb = runsCanary(instance) ? "run canary " : "kept ";
            String runs = instance.revision() < 0 ? "run none" : verb + instance.revision();
            return runs
                    + instance.refusal().map(refusal -> ": " + refusal.reason()).orElse("");
        }
    }
}
