package io.quorate.inspector;

import static io.quorate.inspector.Actions.number;
import static io.quorate.inspector.Actions.required;

import io.quorate.Quorate;
import io.quorate.config.ConfigCheck;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigPublisher.Canary;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.config.ConfigUpdate;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks and publishes an operator's change of a configuration.
 *
 * <p>An order has an {@code action}, a {@code name}, and the published revision as its {@code base}. A rollback and a
 * promotion name a {@code revision}. An edit has the fields {@code set:KEY}, {@code remove:KEY} and {@code later:KEY}.
 * Fields {@code instance:NAME} or a {@code percent} make it a canary.
 */
final class ConfigEditor {

    /** The most reasons of a check, and the most ignored keys of an instance, that the page shows. */
    static final int MAX_LISTED = 20;

    private final Quorate quorate;
    private final InspectorOptions options;
    private final Bulkhead checks = new Bulkhead();
    private final Bulkhead publishes = new Bulkhead();

    ConfigEditor(Quorate quorate, InspectorOptions options) {
        this.quorate = quorate;
        this.options = options;
    }

    /** Returns whether an order brings values of its own. */
    static boolean isEdit(Map<String, String> order) {
        return "publish".equals(order.get("action"));
    }

    /** Returns the answers of the instances, which contain no values. */
    Map<String, Object> check(Map<String, String> order) throws InterruptedException {
        return checks.run(() -> {
            ConfigCheck check = publisher(order).check(update(order));
            Optional<String> conflict = conflictWithCanary(order);
            return Map.of(
                    "reasons",
                            Stream.concat(conflict.stream(), check.reasons().stream())
                                    .limit(MAX_LISTED)
                                    .toList(),
                    "answers",
                            check.answers().stream()
                                    .sorted(Comparator.comparing(
                                            answer -> answer.refusal().isEmpty()))
                                    .limit(Section.MOST)
                                    .map(ConfigEditor::answer)
                                    .toList(),
                    "silent", check.silent().stream().limit(Section.MOST).toList(),
                    "answered", check.answers().size(),
                    "asked", check.answers().size() + check.silent().size());
        });
    }

    /** Publishes an edit, a rollback or a promotion, and returns a description without values. */
    String publish(Map<String, String> order) throws InterruptedException {
        return publishes.run(() -> {
            boolean isForced = Boolean.parseBoolean(order.get("force"));
            Optional<String> conflict = isForced ? Optional.empty() : conflictWithCanary(order);
            if (conflict.isPresent()) {
                throw new IllegalArgumentException(conflict.get());
            }
            ConfigUpdate update = update(order).by("inspector");
            String purpose = update.comment();
            update = update.because((purpose.isEmpty() ? "" : purpose + ": ") + required(order, "reason"));
            Publication done = publisher(order).publish(isForced ? update.force() : update);
            boolean isCanary =
                    order.containsKey("percent") || !names(order, "instance:").isEmpty();
            return "published " + (isCanary ? "canary " : "revision ") + done.revision() + " of "
                    + required(order, "name") + (isForced ? " by force" : "")
                    + (purpose.isEmpty() ? "" : " (" + purpose + ")");
        });
    }

    /** Withdraws the canary that the operator has seen, and returns a description. */
    String withdraw(Map<String, String> order) throws InterruptedException {
        ConfigPublisher publisher = publisher(order);
        long revision = number(order, "revision");
        if (publisher
                        .status()
                        .canary()
                        .filter(canary -> canary.revision() == revision)
                        .isEmpty()
                || !publisher.withdrawCanary()) {
            throw new IllegalArgumentException("canary " + revision + " has ended in the meantime");
        }
        return "withdrew canary " + revision + " of " + publisher.name();
    }

    private ConfigPublisher publisher(Map<String, String> order) {
        return quorate.configPublisher(required(order, "name"));
    }

    /** The publisher would permit an edit that equals the canary, and so confirm the guess of a secret. */
    private Optional<String> conflictWithCanary(Map<String, String> order) throws InterruptedException {
        Optional<Canary> running = isEdit(order) ? publisher(order).status().canary() : Optional.empty();
        return running.map(canary -> "canary " + canary.revision() + " is running; promote or withdraw it first");
    }

    private ConfigUpdate update(Map<String, String> order) throws InterruptedException {
        ConfigUpdate update = switch (required(order, "action")) {
            case "publish" -> edit(order).on(number(order, "base")).requireAnswer();
            case "promote" ->
                ConfigUpdate.promote(number(order, "revision"))
                        .on(number(order, "base"))
                        .requireAnswer();
            case "rollback" -> rollback(order);
            default -> throw new IllegalArgumentException("there is no such action");
        };
        List<String> instances = names(order, "instance:");
        if (!instances.isEmpty()) {
            update = update.asCanaryFor(instances);
        } else if (order.containsKey("percent")) {
            update = update.asCanaryForPercent(Integer.parseInt(required(order, "percent")));
        }
        return update.checkWithin(options.configCheckTimeout());
    }

    /** Requires no answer, because the published revision may be the reason why the instances hang. */
    private static ConfigUpdate rollback(Map<String, String> order) {
        ConfigUpdate update = ConfigUpdate.rollbackTo(number(order, "revision"));
        return order.containsKey("base") ? update.on(number(order, "base")) : update;
    }

    private ConfigUpdate edit(Map<String, String> order) throws InterruptedException {
        Set<String> published = publisher(order).current().entries().keys();
        ConfigUpdate update = ConfigUpdate.create();
        for (String key : names(order, "remove:")) {
            update = update.remove(key);
        }
        for (String key : names(order, "set:")) {
            update = update.set(key, order.getOrDefault("set:" + key, ""));
            if (published.contains(key)) {
                // Otherwise an unknown key would pass only with its stored value, which would confirm a guess.
                update = update.forLaterRelease(key);
            }
        }
        for (String key : names(order, "later:")) {
            update = update.forLaterRelease(key);
        }
        if (update.changes().isEmpty()) {
            throw new IllegalArgumentException("set or remove at least one key");
        }
        return update;
    }

    private static List<String> names(Map<String, String> order, String prefix) {
        List<String> names = order.keySet().stream()
                .filter(field -> field.startsWith(prefix))
                .map(field -> field.substring(prefix.length()))
                .toList();
        if (names.size() > ConfigValues.MAX_KEYS) {
            throw new IllegalArgumentException(
                    "the page changes at most " + ConfigValues.MAX_KEYS + " keys at once; use the command line");
        }
        return names;
    }

    private static Map<String, Object> answer(ConfigCheck.Answer answer) {
        return Map.of(
                "owner", answer.owner(),
                "refuses", answer.refusal().orElse(""),
                "ignores",
                        answer.unknownKeys().keySet().stream().limit(MAX_LISTED).toList());
    }
}
