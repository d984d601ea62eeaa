package io.quorate.config;

import io.quorate.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The answers to a check, and the rules that decide whether the candidate is published.
 *
 * @param silent the owner names of the instances that did not answer
 * @param ignoredKeys the keys that an instance ignored before the check
 */
record Answers(List<AnswerEntry> entries, List<String> silent, Set<String> ignoredKeys) {

    /** Applies the rules to an update. */
    ConfigCheck decide(ConfigUpdate update, Publish.Draft draft) {
        List<ConfigCheck.Answer> answers =
                entries.stream().map(AnswerEntry::answer).toList();
        Map<String, Set<String>> ownersByReason = new LinkedHashMap<>();
        for (ConfigCheck.Answer answer : answers) {
            Stream<String> mistyped = answer.unknownKeys().entrySet().stream()
                    .filter(key -> isNew(key.getKey(), draft) && !covers(update.laterKeys(), key.getKey()))
                    .filter(key -> answers.stream()
                            .allMatch(other -> covers(other.unknownKeys().keySet(), key.getKey())))
                    .map(key -> key.getKey() + ": " + key.getValue());
            Stream.concat(answer.refusal().stream(), mistyped)
                    .forEach(reason -> ownersByReason
                            .computeIfAbsent(reason, any -> new TreeSet<>())
                            .add(answer.owner()));
        }
        List<String> reasons = new ArrayList<>();
        ownersByReason.forEach((reason, owners) -> reasons.add(String.join(", ", owners) + ": " + reason));
        if (update.requiresAnswer() && answers.isEmpty() && !silent.isEmpty()) {
            reasons.add("no instance has checked it in time");
        }
        ConfigPublisher.Content candidate = new ConfigPublisher.Content(0, draft.after());
        return new ConfigCheck(
                new ConfigPublisher.Difference(draft.before(), candidate), answers, silent, reasons, plainKeys());
    }

    /** Returns whether the update brings a key. One that was published before must not stop later updates. */
    private boolean isNew(String key, Publish.Draft draft) {
        Bytes value = draft.after().asMap().get(key);
        boolean isPathInDocument = value == null;
        return isPathInDocument
                ? !ignoredKeys.contains(key) && !draft.after().equals(draft.base())
                : !Objects.equals(value, draft.base().asMap().get(key));
    }

    /** Returns whether one of some keys is a key, or lies above it. */
    private static boolean covers(Set<String> keys, String key) {
        String path = key.replace('.', '/') + "/";
        return keys.contains(key) || keys.stream().anyMatch(other -> path.startsWith(other.replace('.', '/') + "/"));
    }

    private Set<String> plainKeys() {
        Set<String> plain = new HashSet<>();
        entries.forEach(entry -> plain.addAll(entry.plainKeys()));
        entries.forEach(entry -> plain.removeAll(entry.secretKeys()));
        return plain;
    }
}
