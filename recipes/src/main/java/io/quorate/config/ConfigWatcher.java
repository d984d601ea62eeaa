package io.quorate.config;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Incubating;
import io.quorate.InvalidKeyException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.Watcher;
import io.quorate.config.internal.binding.CheckedCodec;
import io.quorate.config.internal.storage.ConfigKeys;
import io.quorate.config.internal.watching.ConfigSettings;
import io.quorate.config.internal.watching.LiveConfig;
import io.quorate.internal.Printable;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.kit.Bounds;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the newest valid revision of a configuration in memory, so that you can change settings without a restart.
 *
 * <pre>{@code
 * public record Limits(@DefaultValue("100") int maxOrders) {}
 *
 * ConfigWatcher<Limits> limits = quorate.watchConfig("shop/limits", Limits.class);
 * int maxOrders = limits.current().value().maxOrders(); // Read it each time you need it.
 * }</pre>
 *
 * <p>A {@link ConfigPublisher} stores each change as a numbered <i>revision</i>. The watcher decodes a revision into an
 * immutable {@link ConfigSnapshot}. A snapshot never mixes the keys of two revisions. If changes follow each other
 * quickly, the watcher may skip some revisions, but it always receives the latest one.
 *
 * <p><b>An invalid configuration never becomes current.</b> If the watcher's {@link ConfigCodec} cannot decode a
 * revision, or a {@linkplain Builder#validator validator} refuses it, the watcher keeps its last valid snapshot.
 * {@link #rejection()} then lists the reasons. A key that the codec does not know is not an error: the watcher ignores
 * the key, and lists it in {@link ConfigSnapshot#ignoredKeys()}.
 *
 * <p><b>The snapshot stays available while the backend is unreachable.</b> The watcher catches up by itself when the
 * client reconnects, even with a new session. {@link #isConnected()} is true while the watcher receives the published
 * revisions, whether they are valid or not.
 *
 * <p>Your codec and validators must have no side effects, because the watcher also uses them to
 * {@linkplain ConfigPublisher#check check} updates that may never be published. Decoding, validation, file access and
 * listeners run on the client's callback executor, one task at a time for each watcher. A watcher is thread-safe.
 *
 * <p>If the published revision is already invalid when the watcher starts, the watcher reports the rejection. It then
 * uses the newest valid revision from the configuration's history, or from the local copy that you can enable with
 * {@link Builder#lastGoodFile}.
 *
 * <p>If ZooKeeper already has nodes below {@code /config/NAME}, the watcher reads them as revision 0, and follows their
 * changes. The first publish copies those nodes. From then on, the watcher ignores changes to the original nodes, and
 * logs a warning.
 *
 * @param <T> the type of the decoded configuration, which must be immutable
 */
public interface ConfigWatcher<T> extends Watcher<ConfigSnapshot<T>> {

    /**
     * The message that your {@linkplain Builder#healthCheck health check} should return until the application is ready
     * for the first time. A rollout then waits for this instance to become ready, for at most the time set with
     * {@link Rollout#applyWithin}.
     */
    @Incubating
    String STARTING = "the application is starting";

    /**
     * The message that your {@linkplain Builder#healthCheck health check} should return while the application shuts
     * down gracefully. A rollout then tests its update on another instance instead. The rollout does the same if you
     * close the watcher or its client.
     */
    @Incubating
    String STOPPING = "the application is stopping";

    /**
     * Returns a builder for a watcher that decodes the configuration into a {@linkplain ConfigCodec#ofRecord record}.
     * See {@link #builder(String, ConfigCodec)}.
     */
    static <T> Builder<T> builder(String name, Class<T> type) {
        return builder(name, ConfigCodec.ofRecord(type));
    }

    /**
     * Returns a builder for a watcher that decodes the configuration with the given codec. By default, the watcher has
     * no validators and no health check, and it saves no {@linkplain Builder#lastGoodFile local copy} of the
     * configuration.
     *
     * @param name any string that is not empty, such as {@code shop/orders}. Until the first publish under that name,
     *     the watcher reads any entries that another tool has written directly to the backend. For this example, it
     *     looks below {@code /config/shop~/orders}, because Quorate stores each {@code /} of a name as {@code ~/}
     * @throws InvalidKeyException if the name is empty
     */
    static <T> Builder<T> builder(String name, ConfigCodec<T> codec) {
        return new Builder<>(name, codec);
    }

    /**
     * Returns the current snapshot from memory, and throws before the first one has arrived. A snapshot never changes,
     * so call this method each time you need a value.
     *
     * <p>If the backend is unreachable at startup and there is no {@linkplain Builder#lastGoodFile last good file},
     * this method falls back to the {@linkplain ConfigSnapshot.Origin#DEFAULTS default values} of your record. It
     * returns them until the first snapshot arrives, provided that they are complete and valid. {@link #latest()},
     * {@link #await(Duration)} and the listeners never report these fallback values.
     *
     * @throws BackendUnavailableException if the watcher has neither a snapshot nor usable defaults yet; the message
     *     says why. To avoid this exception, call {@link #await(Duration)} at startup, or use {@link #latest()}
     */
    @Override
    ConfigSnapshot<T> current();

    /** Returns the current snapshot, or empty if the first snapshot has not arrived yet. */
    Optional<ConfigSnapshot<T>> latest();

    /**
     * Registers a listener that is called with the current snapshot, and then for each change.
     *
     * <p>The first call comes as soon as the watcher has a snapshot. In that call, {@link Watcher.Change#before()} and
     * {@link Watcher.Change#after()} return the same snapshot, and all its keys count as
     * {@linkplain ConfigSnapshot#changedKeys() changed}.
     *
     * <p>The listener receives snapshots in order, and none twice. If several changes arrive while a listener is busy,
     * the watcher merges them into one change.
     *
     * <p>If the listener throws an exception, the client logs it, and {@link ConfigPublisher#status()} shows that this
     * instance has failed to apply the revision. The listener's next call then also includes the change that it failed
     * to apply.
     *
     * @throws SessionClosedException if the client is closed
     * @throws IllegalStateException if the watcher is closed but the client is still open
     */
    @Override
    Subscription onChange(Consumer<? super Change<ConfigSnapshot<T>>> listener);

    /**
     * Registers a listener that is called each time the watcher refuses a configuration. The listener does not receive
     * earlier rejections. Rejections and changes are delivered in the order in which they happen.
     *
     * @throws SessionClosedException if the client is closed
     * @throws IllegalStateException if the watcher is closed but the client is still open
     */
    Subscription onRejection(Consumer<? super Rejection> listener);

    /**
     * Returns why the watcher refused the newest configuration that it has seen. The result is empty if the watcher
     * accepted that configuration, or has not seen one yet.
     */
    Optional<Rejection> rejection();

    /**
     * Stops watching, and removes this watcher from {@link ConfigPublisher#status()}. You can still read the current
     * snapshot afterwards. Closing again has no effect.
     *
     * <p>Like the release of a lock, this method waits up to one second for the backend to confirm the removal, so that
     * other clients no longer see the watcher. It does not wait without a connection, on an interrupted thread or on an
     * event loop thread. The removal then continues in the background.
     *
     * <p>If the watcher is reading or writing its {@linkplain Builder#lastGoodFile last good file}, this method first
     * waits for that to finish, at most for the client's operation timeout. In a Quorate callback, the whole call waits
     * at most for one second.
     */
    @Override
    void close();

    /**
     * Describes a configuration that the watcher refused.
     *
     * @param revision the refused revision; 0 if the watcher could not read its {@linkplain Builder#lastGoodFile last
     *     good file}
     * @param origin where the watcher read the configuration
     * @param reasons the problems of the configuration, at least one and at most 100. They never contain a
     *     {@link Secret}
     * @param at the time of the rejection; for display
     */
    record Rejection(long revision, ConfigSnapshot.Origin origin, List<String> reasons, Instant at) {

        /** Copies the reasons, and escapes unprintable characters in them. */
        public Rejection {
            reasons = reasons.stream().map(Printable::printable).toList();
            if (reasons.isEmpty()) {
                throw new IllegalArgumentException("a rejection needs a reason");
            }
        }
    }

    /**
     * Builds a watcher with validators or other settings.
     *
     * <pre>{@code
     * ConfigWatcher<Limits> limits = ConfigWatcher.builder("shop/limits", Limits.class)
     *         .require(value -> value.maxOrders() > 0, "maxOrders must be positive")
     *         .start(quorate);
     * limits.await(Duration.ofSeconds(10));
     * }</pre>
     *
     * <p>Each call of {@link #start} starts a new watcher. A builder is not thread-safe. Its setters throw
     * {@link IllegalArgumentException} if a value is out of range.
     *
     * @param <T> the type of the decoded configuration
     */
    final class Builder<T> {
        private static final Duration MAX_TIME = Duration.ofDays(365);

        private final String name;
        private final ConfigCodec<T> codec;
        private final List<Function<? super T, List<String>>> validators = new ArrayList<>();
        private Optional<Supplier<List<String>>> healthCheck = Optional.empty();
        private Optional<RequestCounts> requestCounts = Optional.empty();
        private Optional<Path> lastGoodFile = Optional.empty();
        private Duration fallbackDelay = Duration.ofSeconds(2);
        private boolean publishStatus = true;

        private Builder(String name, ConfigCodec<T> codec) {
            this.name = requireNonNull(name, "name");
            if (name.isEmpty()) {
                throw InvalidKeyException.emptyName();
            }
            this.codec = requireNonNull(codec, "codec");
        }

        /**
         * Sets the check that tells a {@linkplain ConfigPublisher#rollOut rollout} whether this instance is healthy.
         * The check returns one readable message for each problem, or an empty list. The messages must not contain
         * secrets.
         *
         * <p>The check runs only while this instance uses a <i>canary</i>, a revision that is being tested on some
         * instances. The client's callback executor then calls the check about once a second. The check fails if it
         * reports a problem, throws an exception or takes longer than 10 seconds. After one failure, the instance
         * counts as unhealthy until the canary ends.
         *
         * <p>While your application shuts down, return {@link ConfigWatcher#STOPPING} instead of reporting problems.
         * Otherwise the rollout attributes the problems to the new revision.
         */
        @Incubating
        public Builder<T> healthCheck(Supplier<List<String>> check) {
            this.healthCheck = Optional.of(requireNonNull(check, "check"));
            return this;
        }

        /**
         * Sets the request and error counters from which a {@linkplain ConfigPublisher#rollOut rollout} computes the
         * error rate of this instance. The watcher reads the counters once a second. It writes them to the backend only
         * during a rollout: every 5 seconds, and when a stage begins or ends.
         */
        @Incubating
        public Builder<T> requestCounts(RequestCounts counts) {
            this.requestCounts = Optional.of(requireNonNull(counts, "counts"));
            return this;
        }

        /**
         * Sets a file in which the watcher saves the last valid snapshot, so that your application can start while the
         * backend is unreachable. The file's directory must exist, and two processes must not share a file.
         *
         * <p>Only the file's owner can read the file, because it may contain secrets. A watcher refuses a file that was
         * written for another backend or namespace.
         *
         * <p>If the file exists but is damaged, the watcher does not use your record's defaults instead.
         * {@code current()} then throws until the backend answers.
         */
        public Builder<T> lastGoodFile(Path value) {
            this.lastGoodFile = Optional.of(requireNonNull(value, "lastGoodFile"));
            return this;
        }

        /**
         * Sets how long the watcher waits for the backend at startup before it uses the {@linkplain #lastGoodFile last
         * good file}; zero to 365 days, 2 seconds by default. If the backend refuses access or turns out to be
         * unreachable, the watcher uses the file immediately.
         */
        public Builder<T> fallbackDelay(Duration value) {
            this.fallbackDelay = Bounds.requireBetween("fallbackDelay", value, Duration.ZERO, MAX_TIME);
            return this;
        }

        /**
         * Sets whether the watcher reports to publishers; true by default. If true, the watcher checks updates before
         * they are published, and {@link ConfigPublisher#status()} shows which revision it uses. Reporting costs two
         * small writes to the backend for each revision.
         */
        public Builder<T> publishStatus(boolean value) {
            this.publishStatus = value;
            return this;
        }

        /**
         * Adds a validator, which returns one readable message for each problem of a decoded configuration. The
         * configuration becomes current only if every validator returns an empty list. If a validator throws an
         * exception, that counts as a problem.
         *
         * <p>A validator must not block, and its messages must not contain secrets. After a refusal, the watcher keeps
         * validating the same configuration again, in case the problem was temporary. The pause between these attempts
         * grows to at most 10 seconds.
         */
        public Builder<T> validator(Function<? super T, List<String>> validator) {
            validators.add(requireNonNull(validator, "validator"));
            return this;
        }

        /**
         * Adds a condition that a decoded configuration must meet. Otherwise the watcher refuses the configuration.
         *
         * @param otherwise the problem that is reported if the condition does not hold
         */
        public Builder<T> require(Predicate<? super T> condition, String otherwise) {
            requireNonNull(condition, "condition");
            requireNonNull(otherwise, "otherwise");
            return validator(value -> condition.test(value) ? List.of() : List.of(otherwise));
        }

        /**
         * Starts a watcher that has no value yet, so call {@link ConfigWatcher#await(Duration)} before you read from
         * it. The watcher runs until you close it or its client.
         *
         * <p>If the client is not connected and there is no last good file, this method decodes and validates the
         * default values on the calling thread.
         *
         * @throws SessionClosedException if the client is closed
         */
        public ConfigWatcher<T> start(RecipeHost host) {
            return LiveConfig.start(
                    host,
                    new ConfigSettings<>(
                            name,
                            ConfigKeys.of(host, name),
                            new CheckedCodec<>(codec, validators),
                            healthCheck,
                            requestCounts,
                            lastGoodFile,
                            fallbackDelay,
                            publishStatus,
                            host.context().clock()));
        }
    }
}
