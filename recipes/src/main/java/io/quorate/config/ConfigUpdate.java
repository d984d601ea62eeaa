package io.quorate.config;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Incubating;
import io.quorate.config.UpdateParts.Base;
import io.quorate.internal.PlainText;
import io.quorate.internal.Printable;
import io.quorate.spi.kit.Bounds;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * A change to publish: keys to set, keys to remove, and the revision that it is based on.
 *
 * <p>Immutable: each method returns a new update, so chain the calls. A publisher refuses an update without changes.
 *
 * <p>A key is any text of 1 to 1,024 characters without control characters. The publisher checks that.
 *
 * <p>Keys that differ only in their separators are one key: {@code pool/maxSize}, {@code pool.maxSize} and
 * {@code pool[maxSize]}. The publisher does not know the record, so it cannot tell whether {@code max-size} is
 * {@code maxSize} or another key of a map. It refuses to remove one by the other's name, and adds one beside the other
 * only if an instance accepts that, or if the update is forced.
 */
public final class ConfigUpdate {

    private static final int MAX_HISTORY = 1000;
    private static final int MAX_AUTHOR = 128;
    private static final int MAX_COMMENT = 1024;

    private static final Duration MAX_CHECK_TIMEOUT = Duration.ofHours(1);

    private final UpdateParts parts;

    private ConfigUpdate(UpdateParts parts) {
        this.parts = parts;
    }

    /** Returns an empty, immutable update, on which to chain {@link #set(String, String) set} or {@link #remove}. */
    public static ConfigUpdate create() {
        return new ConfigUpdate(new UpdateParts());
    }

    /**
     * Returns an update that replaces the whole configuration, and so removes all other keys. If the published revision
     * has exactly these keys and values, a publish {@linkplain ConfigPublisher.Publication#isChange() changes nothing}.
     */
    public static ConfigUpdate replaceAll(ConfigEntries entries) {
        return basedOn(Base.NOTHING, 0)
                .with(next -> entries.asMap().forEach((key, value) -> next.changes.put(key, Optional.of(value))));
    }

    /**
     * Returns an update that replaces the whole configuration by that of a revision in the history, and withdraws a
     * canary. The instances check its values, but it may have keys that they do not know. The publish fails with an
     * {@link InvalidConfigException} if that revision was withdrawn or is no longer kept.
     */
    public static ConfigUpdate rollbackTo(long revision) {
        return basedOn(Base.HISTORY, revision).because("Roll back to revision " + revision);
    }

    /**
     * Returns an update that publishes the running canary to all instances, under the same number. Together with
     * {@link #asCanaryFor} or {@link #asCanaryForPercent}, it gives the canary to other instances instead.
     *
     * @param revision the revision of the canary. If that canary has ended, the publish fails with an
     *     {@link InvalidConfigException}
     */
    @Incubating
    public static ConfigUpdate promote(long revision) {
        return basedOn(Base.CANARY, revision).because("Promote canary " + revision);
    }

    private static ConfigUpdate basedOn(Base base, long revision) {
        return create().with(next -> {
            next.base = base;
            next.baseRevision = revision;
        });
    }

    /**
     * Returns an update that replaces the whole configuration by one document, such as JSON or YAML, under the key
     * {@value ConfigEntries#DOCUMENT}. See {@link #replaceAll}.
     */
    public static ConfigUpdate document(String text) {
        return replaceAll(ConfigEntries.ofText(Map.of(ConfigEntries.DOCUMENT, text)));
    }

    /** Returns a copy of this update with one key to set. */
    public ConfigUpdate set(String key, Bytes value) {
        return with(key, Optional.of(value));
    }

    /** Returns a copy of this update with one key to set, as UTF-8. */
    public ConfigUpdate set(String key, String value) {
        return set(key, Bytes.utf8(requireNonNull(value, "value")));
    }

    /** Returns a copy of this update with many keys to set, as UTF-8. Ignores a byte order mark before a key. */
    public ConfigUpdate setAll(Map<String, String> values) {
        return with(next -> PlainText.properties(values)
                .forEach((key, value) -> next.changes.put(key, Optional.of(Bytes.utf8(value)))));
    }

    /**
     * Returns a copy of this update with one key to remove. If the configuration has no such key, the publish fails
     * with an {@link InvalidConfigException}.
     */
    public ConfigUpdate remove(String key) {
        return parts.sets(key) ? removeIfPresent(key) : with(key, Optional.empty());
    }

    /** Returns a copy of this update with one key to remove. It need not exist, unless it does in another spelling. */
    public ConfigUpdate removeIfPresent(String key) {
        return with(key, Optional.empty()).with(next -> next.mayBeMissing.add(key));
    }

    /**
     * Returns a copy of this update on the condition that this revision is current; 0 if nothing is published yet.
     *
     * @throws IllegalArgumentException if the revision is negative
     */
    public ConfigUpdate ifRevision(long revision) {
        if (revision < 0) {
            throw new IllegalArgumentException(
                    "a revision is not negative, but this one is " + revision + "; use that of a snapshot, or 0");
        }
        return with(next -> next.expectedRevision = OptionalLong.of(revision));
    }

    /**
     * Returns a copy of this update with its author.
     *
     * @throws IllegalArgumentException if the name has more than 128 characters
     */
    public ConfigUpdate by(String name) {
        return with(next -> next.author = checked("an author", name, MAX_AUTHOR));
    }

    /**
     * Returns a copy of this update with a comment that gives the reason.
     *
     * @throws IllegalArgumentException if the text has more than 1024 characters
     */
    public ConfigUpdate because(String text) {
        return with(next -> next.comment = checked("a comment", text, MAX_COMMENT));
    }

    /**
     * Returns a copy of this update with a key that no running instance needs to know, because it is meant for a later
     * release.
     *
     * @param key a key, or a path with slashes within a document. It also stands for the keys below it
     */
    public ConfigUpdate forLaterRelease(String key) {
        return with(next -> next.laterKeys.add(requireNonNull(key, "key")));
    }

    /**
     * Returns a copy of this update to be published without a check by the instances. It also ends a running canary.
     */
    public ConfigUpdate force() {
        return with(next -> next.isForced = true);
    }

    /**
     * Returns a copy of this update with the time that the instances have to answer. By default they have half of the
     * operation timeout. A blocking call waits for this time in addition to the operation timeout.
     *
     * @throws IllegalArgumentException unless it is between 1 millisecond and 1 hour
     */
    public ConfigUpdate checkWithin(Duration timeout) {
        Bounds.requireBetween("the timeout of a check", timeout, Duration.ofMillis(1), MAX_CHECK_TIMEOUT);
        return with(next -> next.checkTimeout = Optional.of(timeout));
    }

    /**
     * Returns a copy of this update to be refused if instances are running and none of them answers in time. By default
     * it is published then, because a process that restarts must not fail on the silence of its killed predecessor.
     */
    public ConfigUpdate requireAnswer() {
        return with(next -> next.requiresAnswer = true);
    }

    /**
     * Returns a copy of this update as a canary: only some instances check and run it, until you {@linkplain #promote
     * promote} or {@linkplain ConfigPublisher#withdrawCanary withdraw} it. An instance leaves the canary when its
     * session ends, such as at a restart.
     *
     * @param instances the owner names of running instances, as {@link ConfigPublisher#status()} shows them. If several
     *     have the same name, give the session of one, such as {@code 0x1f}
     * @throws IllegalArgumentException if there is no name
     */
    @Incubating
    public ConfigUpdate asCanaryFor(Collection<String> instances) {
        if (instances.isEmpty()) {
            throw new IllegalArgumentException("a canary needs at least one instance");
        }
        return with(next -> next.canaryNames =
                instances.stream().map(Printable::printable).distinct().sorted().toList());
    }

    /**
     * Returns a copy of this update as a {@linkplain #asCanaryFor canary} for a share of the instances that use the
     * change at the time of the publish, rounded up. It is refused if none of them does.
     *
     * @throws IllegalArgumentException unless the share is between 1 and 100
     */
    @Incubating
    public ConfigUpdate asCanaryForPercent(int percent) {
        return with(next -> {
            next.canaryNames = List.of();
            next.canarySize = Optional.of(new RolloutPlan.Stage(percent, true));
        });
    }

    /**
     * Returns a copy of this update with the number of revisions that the history keeps from now on, for all
     * publishers.
     *
     * @throws IllegalArgumentException unless it is between 1 and 1,000
     */
    public ConfigUpdate keepHistory(int revisions) {
        Bounds.requireBetween("the length of the history", revisions, 1, MAX_HISTORY);
        return with(next -> next.historyLimit = OptionalInt.of(revisions));
    }

    UpdateParts parts() {
        return parts;
    }

    private ConfigUpdate with(String key, Optional<Bytes> value) {
        return with(next -> {
            // The changes apply in the order of the calls.
            next.changes.remove(key);
            next.changes.put(key, value);
        });
    }

    private ConfigUpdate with(Consumer<UpdateParts> change) {
        UpdateParts next = parts.copy();
        change.accept(next);
        return new ConfigUpdate(next);
    }

    private static String checked(String what, String text, int limit) {
        if (text.length() > limit) {
            throw new IllegalArgumentException(
                    what + " has at most " + limit + " characters, but this one has " + text.length());
        }
        return text;
    }
}
