package io.quorate.config.internal.storage;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNullElse;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.config.ConfigCheck;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Status;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.config.ConfigWatcher.Rejection;
import io.quorate.config.internal.binding.KeyUsage;
import io.quorate.recipe.Fields;
import java.util.Arrays;
import java.util.Collection;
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
import java.util.stream.Stream;

/**
 * The stored status of one watcher: its accepted revision, its health, and its answers to the checks that publishers
 * have requested. The watcher formats it, and publishers parse it.
 *
 * <p>A <i>candidate</i> is a configuration that a publisher asks the watchers to check before it is published. A
 * <i>canary</i> is a revision that only some instances run. An answer encodes a subset of keys as one digit for each
 * key, so both sides must iterate over the same keys in the same order.
 *
 * @param key the key of its ticket, which is an entry that ends with the watcher's session
 * @param fields the whole value
 */
public record InstanceEntry(Key key, Instance instance, Fields fields) {

    /** The state of the health check for the canary that an instance runs. A failure is a problem of the instance. */
    public enum Health {
        NO_CHECK,
        PENDING,
        PASSED
    }

    /**
     * The answer of one instance.
     *
     * @param instance its status at the time of the answer
     * @param plainKeys the keys of the candidate that it reads as plain values
     * @param secretKeys the keys that it reads as secrets
     * @param use the part of the change that it uses, if the candidate is a canary for a share of the instances
     * @param alteredRestartKeys for such a candidate, the keys and paths that it alters and that need a restart
     */
    public record Reply(
            Instance instance,
            ConfigCheck.Answer answer,
            Set<String> plainKeys,
            Set<String> secretKeys,
            ChangeUse use,
            Set<String> alteredRestartKeys) {}

    private static final String HEADING = "quorate configuration status 1";
    private static final String ANSWER_HEADING = "answer";
    private static final String ANSWER = "answer.";
    private static final int MAX_LIST = 100;
    private static final int MAX_ELEMENT = 256;
    private static final int MAX_TEXT = 1024;

    /** The most characters of all answers. It keeps the value below the limit of the backend. */
    private static final int MAX_ANSWERS = 100_000;

    /**
     * Returns the value of a ticket.
     *
     * @param answers the results of {@link #answer} by the ids of their candidates
     */
    public static Bytes format(
            String owner,
            Optional<? extends ConfigSnapshot<?>> current,
            Optional<Rejection> rejection,
            Optional<String> problem,
            Health health,
            Optional<RequestReport> requests,
            Map<Long, String> answers) {
        Fields fields = new Fields().put("owner", owner).put("revision", -1).put("health", health.name());
        current.ifPresent(snapshot -> fields.put("revision", snapshot.revision())
                .put("origin", snapshot.origin().name())
                .put("ignored", lines(snapshot.ignoredKeys().stream()))
                .put("restart", lines(snapshot.restartKeys().stream())));
        current.filter(snapshot -> !snapshot.restartReasons().isEmpty())
                .ifPresent(snapshot -> fields.put("why", lines(snapshot.restartReasons().stream())));
        rejection.ifPresent(refused -> fields.put("refused", refused.revision())
                .put("reason", printable(String.join("; ", refused.reasons()), MAX_TEXT)));
        problem.ifPresent(text -> fields.put("problem", printable(text, MAX_TEXT)));
        requests.ifPresent(report -> report.addTo(fields));
        int size = 0;
        for (Map.Entry<Long, String> answer : answers.entrySet()) {
            if (size == 0 || size + answer.getValue().length() <= MAX_ANSWERS) {
                size += answer.getValue().length();
                fields.put(ANSWER + answer.getKey(), answer.getValue());
            }
        }
        return fields.format(HEADING);
    }

    /**
     * Returns an answer to a check.
     *
     * @param ignored the keys that the watcher already ignores. They are the first to be left out of a long list
     * @param use the result of {@link #describe}, if the publisher has asked for it
     * @param altered the result of {@link ChangeUse#alteredRestartKeys} in that case, and otherwise empty
     */
    public static String answer(
            ConfigEntries candidate,
            List<String> problems,
            KeyUsage usage,
            Set<String> ignored,
            Optional<String> use,
            Set<String> altered) {
        List<Map.Entry<String, String>> unknown = usage.unknownKeys().entrySet().stream()
                .sorted(Comparator.comparing(key -> ignored.contains(key.getKey())))
                .toList();
        Fields fields = new Fields()
                .put("plain", bits(candidate.keys(), usage::isPlain))
                .put("secret", bits(candidate.keys(), usage::isSecret))
                .put("unknown", lines(unknown.stream().map(Map.Entry::getKey)))
                .put("hint", lines(unknown.stream().map(Map.Entry::getValue)))
                .put("restart", lines(usage.restartKeys().stream()))
                .put("unchecked", lines(usage.uncheckedKeys().stream()));
        if (!problems.isEmpty()) {
            fields.put("refusal", printable(String.join("; ", problems), MAX_TEXT));
        }
        if (!altered.isEmpty()) {
            fields.put("altered", lines(altered.stream()));
        }
        use.ifPresent(text -> fields.put("uses", text));
        return fields.format(ANSWER_HEADING).utf8();
    }

    /**
     * Returns a digit for each changed key, and then a space and the kind of use, which distinguishes instances that
     * use different parts of the same document.
     */
    public static String describe(ChangeUse use, Set<String> changed) {
        return bits(changed, use.keys()::contains) + " " + use.kind().format();
    }

    /** Reads the statuses among some entries, in the order in which they appeared. */
    static List<InstanceEntry> parseAll(Collection<Entry> entries) {
        return entries.stream()
                .sorted(Comparator.comparingLong(Entry::createRevision))
                .flatMap(entry -> parse(entry).stream())
                .toList();
    }

    /** Reads a status; empty if the entry has another format. */
    public static Optional<InstanceEntry> parse(Entry entry) {
        return entry.optionalValue()
                .flatMap(value -> Fields.parse(HEADING, value))
                .map(fields -> new InstanceEntry(
                        entry.key(),
                        new Instance(
                                fields.get("owner"),
                                requireNonNullElse(entry.owner(), new SessionId(0)),
                                fields.number("revision"),
                                Arrays.stream(Origin.values())
                                        .filter(origin -> origin.name().equals(fields.get("origin")))
                                        .findFirst(),
                                fields.find("reason")
                                        .map(reason -> new Status.Refusal(fields.number("refused"), reason)),
                                fields.find("problem"),
                                fields.get("ignored").lines().toList(),
                                fields.get("restart").lines().toList(),
                                fields.get("why").lines().toList()),
                        fields));
    }

    public boolean has(Health health) {
        return fields.get("health").equals(health.name());
    }

    /** Returns the answer to the check of a candidate, if there is one. */
    public Optional<Reply> replyTo(long id, ConfigEntries candidate, Set<String> changed) {
        return fields.find(ANSWER + id)
                .flatMap(text -> Fields.parse(ANSWER_HEADING, Bytes.utf8(text)))
                .map(answer -> {
                    Map<String, String> unknown = new TreeMap<>();
                    Iterator<String> hints = answer.get("hint").lines().iterator();
                    answer.get("unknown").lines().forEach(key -> unknown.put(key, hints.hasNext() ? hints.next() : ""));
                    List<String> restart = answer.get("restart").lines().toList();
                    String uses = answer.get("uses");
                    return new Reply(
                            instance,
                            new ConfigCheck.Answer(
                                    instance.owner(),
                                    answer.find("refusal"),
                                    unknown,
                                    restart,
                                    answer.get("unchecked").lines().toList()),
                            keys(candidate.keys(), answer.get("plain")),
                            keys(candidate.keys(), answer.get("secret")),
                            new ChangeUse(
                                    keys(changed, uses), ChangeUse.Kind.parse(uses.substring(uses.indexOf(' ') + 1))),
                            answer.get("altered").lines().collect(Collectors.toSet()));
                });
    }

    private static String lines(Stream<String> texts) {
        return texts.limit(MAX_LIST).map(text -> printable(text, MAX_ELEMENT)).collect(Collectors.joining("\n"));
    }

    /** Returns a digit for each key in their order, which is much shorter than the keys. */
    private static String bits(Set<String> keys, Predicate<String> isSet) {
        return keys.stream().map(key -> isSet.test(key) ? "1" : "0").collect(Collectors.joining());
    }

    private static Set<String> keys(Set<String> keys, String bits) {
        List<String> all = List.copyOf(keys);
        return IntStream.range(0, all.size())
                .filter(i -> bits.startsWith("1", i))
                .mapToObj(all::get)
                .collect(Collectors.toSet());
    }
}
