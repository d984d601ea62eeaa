package io.quorate.config;

import static io.quorate.internal.Printable.printable;

import io.quorate.Incubating;
import io.quorate.internal.Printable;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The result of a check: the running instances have decoded and validated a candidate, without running it.
 *
 * @param difference the published configuration, and the candidate with revision 0. It contains secrets
 * @param answers one for each watcher that answered in time, ordered by owner name
 * @param silent the owner names of the instances that did not answer in time. They may hang, or they were killed and
 *     their sessions have not ended yet
 * @param reasons why the candidate would not be published, each with the instances that gave it; empty if it would be
 * @param plainKeys the keys of the candidate whose values a tool may show: an instance reads them as plain values, and
 *     none as a {@link Secret}
 */
@Incubating
public record ConfigCheck(
        ConfigPublisher.Difference difference,
        List<Answer> answers,
        List<String> silent,
        List<String> reasons,
        Set<String> plainKeys) {

    /** Copies the collections. */
    public ConfigCheck {
        answers = List.copyOf(answers);
        silent = List.copyOf(silent);
        reasons = reasons.stream().map(Printable::printable).toList();
        plainKeys = Collections.unmodifiableSet(new TreeSet<>(plainKeys));
    }

    /**
     * The answer of one watcher.
     *
     * @param owner the owner name of its client
     * @param refusal why it would not run the candidate, abbreviated if that is long; empty if it would
     * @param unknownKeys the keys that it would ignore, each with its reason; at most 100
     * @param restartKeys the keys that may need a restart; at most 100
     * @param uncheckedKeys the keys that it may use, but whose values it cannot try; at most 100
     */
    public record Answer(
            String owner,
            Optional<String> refusal,
            Map<String, String> unknownKeys,
            List<String> restartKeys,
            List<String> uncheckedKeys) {

        /** Copies the collections, and escapes foreign text in the owner name and the refusal. */
        public Answer {
            owner = printable(owner);
            refusal = refusal.map(Printable::printable);
            unknownKeys = Collections.unmodifiableMap(new TreeMap<>(unknownKeys));
            restartKeys = restartKeys.stream().map(Printable::printable).toList();
            uncheckedKeys = uncheckedKeys.stream().map(Printable::printable).toList();
        }

        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /** Returns whether the candidate would be published. */
    public boolean isAccepted() {
        return reasons.isEmpty();
    }

    /** Returns the keys that may need a restart of at least one instance. */
    public Set<String> restartKeys() {
        return answers.stream()
                .flatMap(answer -> answer.restartKeys().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the keys that the candidate changes, and whose values at least one instance cannot try. */
    public Set<String> uncheckedKeys() {
        ConfigEntries after = difference.to().entries();
        Set<String> changed = after.differenceTo(difference.from().entries());
        return answers.stream()
                .flatMap(answer -> answer.uncheckedKeys().stream())
                .filter(key -> changed.contains(after.keys().contains(key) ? key : ConfigEntries.DOCUMENT))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns one line without values, such as {@code 2 of 3 instances accept it; c did not answer}. */
    @Override
    public String toString() {
        if (answers.isEmpty() && silent.isEmpty() && isAccepted()) {
            return "no instance is running, so none has checked it";
        }
        String result = isAccepted()
                ? answers.size() + " of " + (answers.size() + silent.size()) + " instances accept it"
                        + listed("; warning: unchecked, so a typo may pass: ", uncheckedKeys())
                        + listed("; they may need a restart for ", restartKeys())
                : String.join("; ", reasons);
        return printable(silent.isEmpty() ? result : result + "; " + String.join(", ", silent) + " did not answer");
    }

    private static String listed(String introduction, Set<String> keys) {
        return keys.isEmpty() ? "" : introduction + String.join(", ", keys);
    }
}
