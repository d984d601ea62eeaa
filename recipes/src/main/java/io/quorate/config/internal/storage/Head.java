package io.quorate.config.internal.storage;

import static io.quorate.internal.Printable.printable;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.SessionId;
import io.quorate.config.ConfigPublisher.Canary;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.UpdateParts;
import io.quorate.internal.PlainText;
import io.quorate.recipe.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The entry that names the revisions in use: the published ones, and a canary that only some instances run. Each change
 * of a configuration is one commit that replaces the head as it was read. So a publish cannot overlook a canary, and a
 * late commit cannot overwrite a newer one.
 *
 * @param last the highest number that any revision has had
 * @param history the published revisions that are kept, the oldest first and the current one last. It begins with 0,
 *     the state before the first publish, until the limit displaces that
 * @param limit the greatest length of the history
 * @param rollout the name of the session-owned entry without which the canary does not count; empty if it needs none
 * @param withdrawn the reasons for the latest withdrawn canaries, by their revisions. They are apart from the history,
 *     so that they displace no published revision, and no instance falls back to one
 */
public record Head(
        long last,
        List<Long> history,
        int limit,
        Optional<Canary> canary,
        String rollout,
        Map<Long, String> withdrawn) {

    /** The head of a configuration that was never published. */
    public static final Head NONE =
            new Head(0, List.of(0L), UpdateParts.DEFAULT_HISTORY, Optional.empty(), "", Map.of());

    /** Replaces the head during a deletion that needs several commits, so that no client uses the remaining part. */
    static final Bytes DELETING = Bytes.utf8("deleting");

    public static final String ENDED_BY_OPERATOR = "an operator has ended it";

    private static final Pattern ANY_VERSION = Pattern.compile("quorate configuration (\\d+)");

    private static final String WITHDRAWN = "withdrawn.";

    /** These two bound the head, which each instance reads at each change. */
    private static final int MAX_WITHDRAWN = 20;

    private static final int MAX_REASON = 512;

    public long published() {
        return history.get(history.size() - 1);
    }

    boolean keeps(long revision) {
        return history.contains(revision) || isCanary(revision) || withdrawn.containsKey(revision);
    }

    public boolean isCanary(long revision) {
        return canary.isPresent() && canary.get().revision() == revision;
    }

    /** Returns the head in which all instances run a revision. */
    public Head publish(long revision) {
        List<Long> longer = new ArrayList<>(history);
        longer.add(revision);
        return new Head(Math.max(last, revision), longer, limit, Optional.empty(), "", withdrawn).keep(limit);
    }

    public Head withCanary(Canary next, String nextRollout) {
        return new Head(Math.max(last, next.revision()), history, limit, Optional.of(next), nextRollout, withdrawn);
    }

    /** Returns the head in which the canary, if there is one, is withdrawn. */
    public Head withdraw(String reason) {
        Map<Long, String> ended = new TreeMap<>(withdrawn);
        canary.ifPresent(running -> ended.put(running.revision(), printable(reason, MAX_REASON)));
        return new Head(last, history, limit, Optional.empty(), "", ended).keep(limit);
    }

    /** Returns the head with another length of the history. */
    public Head keep(int length) {
        List<Long> newest = history.subList(Math.max(0, history.size() - length), history.size());
        Map<Long, String> recent = new TreeMap<>();
        withdrawn.entrySet().stream()
                .filter(ended -> ended.getKey() > newest.get(0))
                .sorted(Map.Entry.<Long, String>comparingByKey().reversed())
                .limit(Math.min(length, MAX_WITHDRAWN))
                .forEach(ended -> recent.put(ended.getKey(), ended.getValue()));
        return new Head(last, List.copyOf(newest), length, canary, rollout, recent);
    }

    Bytes format() {
        Fields fields = new Fields()
                .put("last", last)
                .put("history", join(history.stream()))
                .put("limit", limit);
        canary.ifPresent(running -> fields.put("canary", running.revision())
                .put(PortableConfig.SESSIONS, join(running.instances().stream().map(SessionId::value)))
                .put("author", running.author())
                .put("comment", running.comment())
                .put("rollout", rollout));
        withdrawn.forEach((revision, reason) -> fields.put(WITHDRAWN + revision, reason));
        return fields.format(PortableConfig.HEAD);
    }

    /**
     * Reads a head.
     *
     * @throws InvalidConfigException if a newer version has written it, or it is damaged or being deleted
     */
    static Head parse(Entry entry) {
        Bytes value = entry.optionalValue().orElse(Bytes.EMPTY);
        if (value.equals(DELETING)) {
            throw new InvalidConfigException(
                    "the configuration of " + entry.key() + " is deleted in part; delete it again");
        }
        Optional<Fields> fields = Fields.parse(PortableConfig.HEAD, value);
        Matcher version = ANY_VERSION.matcher(PlainText.of(value.toByteArray()));
        if (fields.isEmpty() && version.lookingAt()) {
            throw new InvalidConfigException(entry.key() + " has format " + version.group(1)
                    + ", and this version of Quorate knows format 1; update this program");
        }
        return fields.flatMap(Head::read)
                .orElseThrow(() -> new InvalidConfigException("the value of " + entry.key()
                        + " is damaged; restore it, or delete the configuration and publish it again"));
    }

    private static Optional<Head> read(Fields fields) {
        try {
            String rollout = fields.get("rollout");
            Optional<Canary> canary = fields.find("canary")
                    .map(revision -> new Canary(
                            Long.parseLong(revision),
                            numbers(fields.get(PortableConfig.SESSIONS)).stream()
                                    .map(SessionId::new)
                                    .toList(),
                            !rollout.isEmpty(),
                            fields.get("author"),
                            fields.get("comment")));
            long last = fields.number("last");
            List<Long> history = numbers(fields.get("history"));
            int limit = Integer.parseInt(fields.get("limit"));
            Map<Long, String> withdrawn = new TreeMap<>();
            fields.toMap().forEach((name, reason) -> {
                if (name.startsWith(WITHDRAWN)) {
                    withdrawn.put(Long.valueOf(name.substring(WITHDRAWN.length())), printable(reason, MAX_REASON));
                }
            });
            boolean isSound = !history.isEmpty()
                    && history.size() <= limit
                    && Stream.concat(history.stream(), canary.map(Canary::revision).stream())
                            .allMatch(revision -> revision >= 0 && revision <= last);
            return isSound ? Optional.of(new Head(last, history, limit, canary, rollout, withdrawn)) : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static String join(Stream<Long> numbers) {
        return numbers.map(String::valueOf).collect(Collectors.joining(","));
    }

    private static List<Long> numbers(String text) {
        return text.isEmpty()
                ? List.of()
                : Stream.of(text.split(",", -1)).map(Long::valueOf).toList();
    }
}
