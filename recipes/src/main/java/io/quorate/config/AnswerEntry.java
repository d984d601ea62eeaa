package io.quorate.config;

import static io.quorate.internal.Printable.printable;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.recipe.Fields;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The answer of a watcher to a check. Its entry lies beside the watcher's status, so that the publisher sees with one
 * watch which instances have answered and which are gone.
 *
 * @param plainKeys the keys of the candidate that the watcher reads as plain values
 * @param secretKeys the keys that it reads as secrets
 */
record AnswerEntry(ConfigCheck.Answer answer, Set<String> plainKeys, Set<String> secretKeys) {

    private static final String HEADING = "quorate configuration answer 1";
    private static final int MAX_HINT = 256;

    /** Returns what the name of an answer has after that of the status. */
    static String suffix(String candidateId) {
        return "_" + candidateId;
    }

    /**
     * Returns the value of an answer.
     *
     * @param ignored the keys that the watcher already ignores. They are the first to be left out of a long list
     */
    static Bytes format(ConfigEntries candidate, List<String> problems, KeyUsage usage, Set<String> ignored) {
        Fields fields = new Fields()
                .put("plain", bits(candidate, usage::isPlain))
                .put("secret", bits(candidate, usage::isSecret));
        if (!problems.isEmpty()) {
            fields.put("refusal", printable(String.join("; ", problems), StatusEntry.MAX_TEXT));
        }
        List<Map.Entry<String, String>> unknown = usage.unknownKeys().entrySet().stream()
                .sorted(Comparator.comparing(key -> ignored.contains(key.getKey())))
                .toList();
        StatusEntry.putList(fields, "unknown", unknown.stream().map(Map.Entry::getKey));
        StatusEntry.putList(fields, "hint", unknown.stream().map(key -> printable(key.getValue(), MAX_HINT)));
        return fields.format(HEADING);
    }

    /** Reads an answer; empty if the entry has another format. */
    static Optional<AnswerEntry> parse(Entry entry, String owner, ConfigEntries candidate) {
        return entry.optionalValue()
                .flatMap(value -> Fields.parse(HEADING, value))
                .map(fields -> {
                    Map<String, String> unknown = new TreeMap<>();
                    Iterator<String> hints = StatusEntry.list(fields, "hint").iterator();
                    StatusEntry.list(fields, "unknown")
                            .forEach(key -> unknown.put(key, hints.hasNext() ? hints.next() : ""));
                    return new AnswerEntry(
                            new ConfigCheck.Answer(owner, fields.find("refusal"), unknown),
                            keys(candidate, fields.get("plain")),
                            keys(candidate, fields.get("secret")));
                });
    }

    /** Returns a digit for each key of the candidate, which is much shorter than the keys. */
    private static String bits(ConfigEntries candidate, Predicate<String> isSet) {
        return candidate.keys().stream().map(key -> isSet.test(key) ? "1" : "0").collect(Collectors.joining());
    }

    private static Set<String> keys(ConfigEntries candidate, String bits) {
        List<String> all = List.copyOf(candidate.keys());
        return IntStream.range(0, all.size())
                .filter(i -> bits.startsWith("1", i))
                .mapToObj(all::get)
                .collect(Collectors.toSet());
    }
}
