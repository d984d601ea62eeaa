package io.quorate.config;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.CommitFailedException;
import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.InvalidKeyException;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.SessionId;
import io.quorate.TimeoutExceededException;
import io.quorate.TooLargeException;
import io.quorate.config.internal.publishing.StoredPublisher;
import io.quorate.internal.Printable;
import io.quorate.recipe.RecipeHost;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
 * <p>Each publish stores the whole configuration as a revision, with its author and comment. Revisions are numbered 1,
 * 2, 3, and never change. One revision must fit into one value of the backend, which is 512 KiB by default.
 *
 * <p>A call that has timed out, was interrupted or was cancelled sends nothing further. A commit that it has already
 * sent may still arrive, but never after another change.
 *
 * <p>Safe for use by many threads and processes: if two publish an update of the same revision, one of them fails. The
 * blocking methods wait at most for the operation timeout of the client. They must not be called on an event loop, and
 * throw {@link IllegalStateException} there. Futures complete on the callback executor of the client.
 */
public interface ConfigPublisher {

    /**
     * Returns a publisher of the configuration of a name. It needs no closing.
     *
     * @throws InvalidKeyException if the name is empty
     * @throws SessionClosedException if the client is closed
     */
    static ConfigPublisher of(RecipeHost host, String name) {
        requireNonNull(name, "name");
        host.context().ensureNotClosed();
        return new StoredPublisher(host.context(), name);
    }

    /** Returns the name of the configuration. */
    String name();

    /** Reads the published configuration, whether or not any instance accepts it. */
    CompletableFuture<Content> readAsync();

    /**
     * Reads the published configuration, whether or not any instance accepts it.
     *
     * @throws TimeoutExceededException if the backend did not answer in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    Content read() throws InterruptedException;

    /**
     * Publishes an update. The future fails as {@link #publish} does. Cancelling it ends the call.
     *
     * @throws IllegalArgumentException if the update is empty
     * @throws InvalidKeyException if a key is empty, too long or has a control character; nothing was sent
     */
    CompletableFuture<Publication> publishAsync(ConfigUpdate update);

    /**
     * Publishes an update, or throws if a running instance refuses it; watchers see it shortly after the return.
     *
     * @throws IllegalArgumentException if the update is empty
     * @throws InvalidKeyException if a key is empty, too long or has a control character
     * @throws TooLargeException if the whole configuration does not fit into one value of the backend
     * @throws ConfigRefusedException if the running instances refuse it
     * @throws CommitFailedException if the update names a revision that is not current. Read the configuration again,
     *     and decide again
     * @throws InvalidConfigException if a newer version of Quorate has published the configuration, or it is damaged.
     *     Also if a canary is running, the instances of a new canary are not, or the revision of a rollback is not kept
     * @throws TimeoutExceededException if the backend did not answer in time, and nothing was or will be published
     * @throws OutcomeUnknownException if the commit was sent but not confirmed. It may have happened, or may happen
     *     until the next change or the end of this client's session
     * @throws InterruptedException if the thread is interrupted while it waits; it may have been published
     */
    Publication publish(ConfigUpdate update) throws InterruptedException;

    /** Lets the running instances check an update. See {@link #check}. */
    @Incubating
    CompletableFuture<ConfigCheck> checkAsync(ConfigUpdate update);

    /**
     * Lets the running instances check an update, and publishes nothing. Asks the watchers that publish their status;
     * for a canary with names, only those. Returns when all have answered, or after the
     * {@linkplain ConfigUpdate#checkWithin timeout of the check}. Fails for an invalid key, size or revision as
     * {@link #publish} does.
     *
     * @throws TimeoutExceededException if the backend did not answer in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    @Incubating
    ConfigCheck check(ConfigUpdate update) throws InterruptedException;

    /** Begins a rollout. See {@link #rollOut}. Cancelling the future withdraws it. */
    @Incubating
    CompletableFuture<Publication> rollOutAsync(ConfigUpdate update, Rollout plan);

    /**
     * Publishes an update in stages, and withdraws it if an instance becomes unhealthy.
     *
     * <p>All instances check the update. Each stage then gives it to further instances as a canary, and watches them
     * for the {@linkplain Rollout#bake bake time}. After the last stage it is published. An instance is unhealthy if
     * its {@linkplain ConfigWatcher.Builder#healthCheck health check} fails, if it refuses the revision or does not
     * apply it in time, if one of its listeners throws, or if its session ends.
     *
     * <p>The stages count and choose only instances that use the change, and the first stage has one for each changed
     * key. An instance that stops in an orderly way is replaced, and the bake time begins again. The rollout is
     * withdrawn if no replacement is left, or if too many instances stop in one stage: more than two, or more than a
     * quarter of a larger stage. If fewer than four instances use the change, only one may stop.
     *
     * <p>The rollout is also withdrawn if the updated instances {@linkplain ConfigWatcher.Builder#requestCounts count}
     * significantly more errors than the others, and than they did before. With too few requests it is published, and
     * its {@linkplain Publication#evidence() result} says that there was no evidence.
     *
     * <p>The canary lasts only as long as this call and this client's session. If this process dies, the instances
     * return to the published revision within the session timeout. The operation timeout does not limit this call.
     * Before the first stage, it fails as {@link #publish} does.
     *
     * @throws IllegalArgumentException if the update is forced, or a canary
     * @throws ConfigRefusedException also if only a restart would apply one of the changed keys, or if no instance uses
     *     the change
     * @throws RolloutWithdrawnException if the revision has reached some instances, and was withdrawn
     * @throws OutcomeUnknownException if the session has ended, and the outcome cannot be read; read the status
     * @throws InterruptedException if the thread is interrupted. The rollout is withdrawn, unless its last commit was
     *     sent
     */
    @Incubating
    Publication rollOut(ConfigUpdate update, Rollout plan) throws InterruptedException;

    /** Ends the canary. See {@link #withdrawCanary}. */
    @Incubating
    CompletableFuture<Boolean> withdrawCanaryAsync();

    /**
     * Ends the canary or the rollout, so that its instances return to the published revision.
     *
     * @return false if no canary was running
     * @throws OutcomeUnknownException if the backend did not answer in time; it may have been withdrawn
     * @throws InterruptedException if the thread is interrupted while it waits; it may have been withdrawn
     */
    @Incubating
    boolean withdrawCanary() throws InterruptedException;

    /** Deletes the configuration. See {@link #delete}. */
    CompletableFuture<Boolean> deleteAsync();

    /**
     * Deletes the configuration with its history. The next publish has the number 1.
     *
     * @return false if nothing was stored
     * @throws InvalidConfigException if instances are running; nothing was deleted
     * @throws OutcomeUnknownException if the backend did not answer in time; delete it again
     * @throws InterruptedException if the thread is interrupted while it waits; it may have been deleted
     */
    boolean delete() throws InterruptedException;

    /** Deletes the configuration, even while instances are running. See {@link #forceDelete}. */
    CompletableFuture<Boolean> forceDeleteAsync();

    /**
     * Deletes the configuration as {@link #delete} does, even while instances are running. They keep their snapshots
     * and report the deletion as a rejection.
     *
     * @return false if nothing was stored
     * @throws OutcomeUnknownException if the backend did not answer in time; delete it again
     * @throws InterruptedException if the thread is interrupted while it waits; it may have been deleted
     */
    boolean forceDelete() throws InterruptedException;

    /** Reads the history. See {@link #history}. */
    @Incubating
    CompletableFuture<List<Revision>> historyAsync();

    /**
     * Reads the revisions that are kept, the newest first. Besides the published ones, it lists up to 20 rollouts and
     * canaries that were {@linkplain Revision#withdrawal withdrawn}.
     *
     * @throws TimeoutExceededException if the backend did not answer in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    @Incubating
    List<Revision> history() throws InterruptedException;

    /** Compares two revisions. See {@link #diff}. */
    @Incubating
    CompletableFuture<Difference> diffAsync(long from, long to);

    /**
     * Compares the configurations of two revisions, which are current, the canary or in the history.
     *
     * @throws InvalidConfigException if the history does not keep one of them, naming those that it keeps
     * @throws TimeoutExceededException if the backend did not answer in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    @Incubating
    Difference diff(long from, long to) throws InterruptedException;

    /** Reads which instance runs which revision. */
    @Incubating
    CompletableFuture<Status> statusAsync();

    /**
     * Reads which instance runs which revision, and why it refused another one. Shows the instances with a live session
     * whose watcher publishes its status.
     *
     * @throws TimeoutExceededException if the backend did not answer in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    @Incubating
    Status status() throws InterruptedException;

    /**
     * A configuration as published, undecoded.
     *
     * @param revision its number; 0 before the first publish, also for a plain tree of another tool
     * @param entries all keys and values
     */
    record Content(long revision, ConfigEntries entries) {}

    /**
     * The result of a publish.
     *
     * @param revision the number of the revision that is now published, or the canary
     * @param isChange false if the update {@linkplain ConfigUpdate#replaceAll replaced} the published revision by an
     *     equal one, so that there is no new revision
     * @param check the answers of the instances; empty if the update was forced or no change
     * @param evidence what a rollout has learned about errors; empty for any other publish, or if it was no change
     */
    record Publication(
            long revision,
            boolean isChange,
            @Incubating Optional<ConfigCheck> check,
            @Incubating Optional<Evidence> evidence) {

        /** Creates a result. Later releases may add components. */
        @ForAuthors
        public Publication {}
    }

    /**
     * The comparison of error rates in a rollout that was published.
     *
     * @param isSufficient whether a stage had enough requests to show a rise. If not, only the health of the instances
     *     speaks for the revision
     * @param summary the counts in words for people, whose wording may change
     */
    @Incubating
    record Evidence(boolean isSufficient, String summary) {

        /** Escapes foreign text in the summary. */
        public Evidence {
            summary = printable(summary);
        }
    }

    /**
     * A revision in the history.
     *
     * @param revision its number, counted from 1
     * @param author the author, as the publisher named it
     * @param comment the reason, as the publisher gave it
     * @param publishedAt when the first instance could run it, by the clock of the backend; for display
     * @param withdrawal why it was withdrawn as a rollout or a canary; empty if it was published to all instances
     */
    @Incubating
    record Revision(long revision, String author, String comment, Instant publishedAt, Optional<String> withdrawal) {

        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A revision that only some instances run.
     *
     * @param revision its number, which {@link ConfigUpdate#promote} and {@link ConfigPublisher#diff} accept
     * @param instances the sessions of these instances. They may have ended
     * @param isRollout whether it is a stage of a {@linkplain ConfigPublisher#rollOut rollout}
     * @param author the author, as the publisher named it
     * @param comment the reason, as the publisher gave it
     */
    @Incubating
    record Canary(long revision, List<SessionId> instances, boolean isRollout, String author, String comment) {

        /** Copies the list. */
        public Canary {
            instances = List.copyOf(instances);
        }

        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A configuration in a list of all.
     *
     * @param revision the published revision; 0 if there is none, or if its head cannot be read
     * @param newest the highest number of any revision, which may be a canary or withdrawn
     * @param canary the running canary
     */
    @Incubating
    record Overview(long revision, long newest, Optional<Canary> canary) {}

    /** The difference between two configurations. */
    @Incubating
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
    @Incubating
    record Status(long revision, List<Instance> instances, Optional<Canary> canary) {

        /** Copies the list. */
        public Status {
            instances = List.copyOf(instances);
        }

        /**
         * One watcher of the configuration.
         *
         * @param owner the owner name of its client
         * @param session the session of its client
         * @param revision the revision that it has accepted; -1 for none. Quorate cannot know whether the application
         *     keeps copies of older values
         * @param origin where it read that revision; empty for none
         * @param refusal the newest state if the watcher refused it
         * @param problem why it is not well with its revision, such as {@code is unhealthy: …}: a listener has thrown,
         *     or the health check of a canary has failed
         * @param ignoredKeys the keys of its revision that it does not know; at most 100
         * @param restartKeys the keys of its revision that may need a restart; at most 100
         */
        public record Instance(
                String owner,
                SessionId session,
                long revision,
                Optional<ConfigSnapshot.Origin> origin,
                Optional<Refusal> refusal,
                Optional<String> problem,
                List<String> ignoredKeys,
                List<String> restartKeys) {

            /** Escapes foreign text in the owner name, the problem and the keys. */
            public Instance {
                owner = printable(owner);
                problem = problem.map(Printable::printable);
                ignoredKeys = ignoredKeys.stream().map(Printable::printable).toList();
                restartKeys = restartKeys.stream().map(Printable::printable).toList();
            }

            /** Returns whether the instance has accepted a revision, with no problem and no restart key. */
            public boolean runs(long number) {
                return hasAccepted(number) && restartKeys.isEmpty();
            }

            private boolean hasAccepted(long number) {
                return revision == number
                        && refusal.filter(refused -> refused.revision() == number)
                                .isEmpty()
                        && problem.isEmpty();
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

        /** Returns the instances that {@linkplain Instance#runs run} the published revision. */
        public List<Instance> upToDate() {
            return instances.stream()
                    .filter(instance -> instance.runs(revision))
                    .toList();
        }

        /** Returns the instances that have adopted the canary, whether they are well or not. */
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

        /** Returns one sentence, such as {@code 3 of 5 instances accepted revision 17; b, c kept 16: …}. */
        @Override
        public String toString() {
            long accepted = instances.stream()
                    .filter(instance -> instance.hasAccepted(revision))
                    .count();
            String line = accepted + " of " + instances.size() + " instances accepted revision " + revision;
            String others = instances.stream()
                    .filter(instance -> !instance.runs(revision))
                    .collect(Collectors.groupingBy(this::describe, TreeMap::new, Collectors.toList()))
                    .entrySet()
                    .stream()
                    .map(group -> group.getValue().stream().map(Instance::owner).collect(Collectors.joining(", ")) + " "
                            + group.getKey())
                    .collect(Collectors.joining("; "));
            return line + (others.isEmpty() ? "" : "; " + others);
        }

        private String describe(Instance instance) {
            String restart = "may need a restart for " + String.join(", ", instance.restartKeys());
            if (instance.hasAccepted(revision)) {
                return restart;
            }
            String verb =
                    runsCanary(instance) ? "accepted canary " : instance.revision() == revision ? "have " : "kept ";
            return (instance.revision() < 0 ? "accepted none" : verb + instance.revision())
                    + instance.refusal().map(refusal -> ": " + refusal.reason()).orElse("")
                    + instance.problem().map(problem -> ", but " + problem).orElse("")
                    + (instance.restartKeys().isEmpty() ? "" : ", and " + restart);
        }
    }
}
