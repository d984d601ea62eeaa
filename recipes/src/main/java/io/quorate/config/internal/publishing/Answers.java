package io.quorate.config.internal.publishing;

import io.quorate.Bytes;
import io.quorate.SessionId;
import io.quorate.config.ConfigCheck;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Difference;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.UpdateParts;
import io.quorate.config.internal.storage.InstanceEntry.Reply;
import io.quorate.internal.KeySpelling;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The answers of the running instances to a check, and the rules that decide whether the candidate is published. The
 * candidate is the whole configuration as it would be after the update. It is refused if an instance refuses it, if no
 * instance knows a new key (probably a typo), if none answers, or if a rollout changes a key that needs a restart.
 *
 * @param silent the instances that did not answer
 * @param publisher the session that has asked
 */
record Answers(List<Reply> replies, List<Instance> silent, SessionId publisher) {

    /**
     * Applies the rules to an update.
     *
     * @param base the entries that the update changes: the published ones, or those of a rollback or a promotion
     * @param obstacle why it cannot be published although the instances may accept it, such as a running canary
     */
    ConfigCheck decide(PublishRequest request, ConfigEntries base, Difference difference, Optional<String> obstacle) {
        ConfigUpdate update = request.update();
        ConfigEntries after = difference.to().entries();
        List<ConfigCheck.Answer> answers = replies.stream().map(Reply::answer).toList();
        Map<String, Boolean> isTypo = new HashMap<>();
        Map<String, List<String>> ownersByReason = new LinkedHashMap<>();
        for (ConfigCheck.Answer answer : answers) {
            Stream<String> mistyped = answer.unknownKeys().entrySet().stream()
                    .filter(unknown -> isTypo.computeIfAbsent(
                            unknown.getKey(),
                            key -> isNew(key, base, after)
                                    && !covers(UpdateParts.of(update).laterKeys(), key)
                                    && isUnknownToAll(key)))
                    .map(unknown -> unknown.getKey() + ": " + unknown.getValue());
            Stream<String> untried = answer.restartKeys().stream()
                    .filter(key -> !request.rollout().isEmpty() && !isWaitingForRestart(key, base, after))
                    .map(key -> key + ": it may need a restart, so a rollout cannot try it; publish it apart");
            Stream.of(answer.refusal().stream(), mistyped, untried)
                    .flatMap(Function.identity())
                    .forEach(reason -> ownersByReason
                            .computeIfAbsent(reason, any -> new ArrayList<>())
                            .add(answer.owner()));
        }
        List<String> reasons = new ArrayList<>(obstacle.stream().toList());
        ownersByReason.forEach((reason, owners) -> reasons.add(String.join(", ", owners) + ": " + reason));
        if (answers.isEmpty()) {
            reasons.addAll(possibleRepetitions(update, base, after));
        }
        if (answers.isEmpty() && silent.stream().anyMatch(instance -> mustAnswer(instance, UpdateParts.of(update)))) {
            reasons.add("no instance has checked it in time");
        }
        return new ConfigCheck(
                difference, answers, silent.stream().map(Instance::owner).toList(), reasons, plainKeys());
    }

    /**
     * Returns whether the silence of an instance stops an update that no other instance has checked. A rollback must
     * pass, because the published values may be why the instances hang. And a watcher of the publisher's own client may
     * be waiting for the caller's thread.
     */
    private boolean mustAnswer(Instance instance, UpdateParts update) {
        boolean isRollback =
                update.base() == UpdateParts.Base.HISTORY && update.changes().isEmpty();
        return update.requiresAnswer() || !(isRollback || instance.session().equals(publisher));
    }

    /** Returns the instances that have answered. */
    List<Instance> answering() {
        return replies.stream().map(Reply::instance).toList();
    }

    /** Names each key that an update adds beside one that may be another spelling of it. */
    private static List<String> possibleRepetitions(ConfigUpdate update, ConfigEntries base, ConfigEntries after) {
        Map<List<String>, String> kept = new HashMap<>();
        base.keys().stream()
                .filter(key -> UpdateParts.of(update).base() != UpdateParts.Base.NOTHING
                        && after.keys().contains(key))
                .forEach(key -> kept.put(KeySpelling.relaxedPath(key), key));
        return after.keys().stream()
                .filter(key -> !base.keys().contains(key) && kept.containsKey(KeySpelling.relaxedPath(key)))
                .map(key -> key + ": no instance has said whether it differs from '"
                        + kept.get(KeySpelling.relaxedPath(key))
                        + "'; use that spelling, or force the update to have both")
                .toList();
    }

    /** Returns whether the update adds or changes a key. An unknown key published earlier must not block updates. */
    private boolean isNew(String key, ConfigEntries base, ConfigEntries after) {
        Bytes value = after.asMap().get(key);
        if (value == null) {
            // The key is a path within a document.
            return !after.equals(base)
                    && answering().stream()
                            .noneMatch(instance -> instance.ignoredKeys().contains(key));
        }
        return !Objects.equals(value, base.asMap().get(key));
    }

    private boolean isUnknownToAll(String key) {
        return replies.stream()
                .allMatch(reply -> covers(reply.answer().unknownKeys().keySet(), key));
    }

    /** Returns whether an unchanged key still needs a restart from an earlier publish. It must not block rollouts. */
    private boolean isWaitingForRestart(String key, ConfigEntries base, ConfigEntries after) {
        // Only an instance knows whether a path within a document has changed.
        return Objects.equals(base.asMap().get(key), after.asMap().get(key))
                && replies.stream()
                        .noneMatch(reply -> reply.alteredRestartKeys().contains(key))
                && answering().stream()
                        .anyMatch(instance -> instance.restartKeys().contains(key));
    }

    /** Returns whether one of some keys is a key, or lies above it. */
    private static boolean covers(Set<String> keys, String key) {
        List<String> path = KeySpelling.segments(key);
        return keys.contains(key)
                || keys.stream()
                        .map(KeySpelling::segments)
                        .anyMatch(other -> Collections.indexOfSubList(path, other) == 0);
    }

    private Set<String> plainKeys() {
        Set<String> plain = new HashSet<>();
        replies.forEach(reply -> plain.addAll(reply.plainKeys()));
        replies.forEach(reply -> plain.removeAll(reply.secretKeys()));
        return plain;
    }
}
