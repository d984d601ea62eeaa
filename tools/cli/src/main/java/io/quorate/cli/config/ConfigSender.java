package io.quorate.cli.config;

import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.cli.connect.Invocation;
import io.quorate.cli.output.Notices;
import io.quorate.cli.output.Output;
import io.quorate.cli.process.Signals;
import io.quorate.cli.recipes.Names;
import io.quorate.config.ConfigCheck;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigPublisher.Canary;
import io.quorate.config.ConfigPublisher.Content;
import io.quorate.config.ConfigPublisher.Difference;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.config.ConfigPublisher.Status;
import io.quorate.config.ConfigRefusedException;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.Rollout;
import io.quorate.config.RolloutWithdrawnException;
import io.quorate.config.UpdateParts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Sends one update of a configuration, prints the outcome, and returns it as an exit status. The answers of the
 * instances and the progress go to the standard error.
 *
 * <p>The <i>instances</i> are the application's processes that watch the configuration. They check an update before it
 * is published. A <i>canary</i> is a revision for only some of them, and a <i>rollout</i> widens a canary in stages.
 * Revision 0 stands for a configuration that was never published, or for an update that has no number yet.
 */
final class ConfigSender {

    /** The exit status if the instances have refused the update. */
    static final int REFUSED = 1;

    /** The exit status if a rollout has ended before its revision was published. */
    static final int WITHDRAWN = 2;

    /** The exit status if the change may have happened. */
    static final int UNKNOWN = 3;

    private final Invocation command;
    private final String name;
    private final PublishOptions options;
    private final Optional<Rollout> plan;

    /** The fields of the JSON result. */
    private final Map<String, Object> result = new LinkedHashMap<>();

    ConfigSender(Invocation command, String name, PublishOptions options, RolloutOptions rollout) {
        this.command = command;
        this.name = name;
        this.options = options;
        this.plan = rollout.plan(options);
    }

    /**
     * Sends the update.
     *
     * @param base the revision that a rollback or a promotion publishes
     */
    int send(ConfigUpdate change, OptionalLong base) throws InterruptedException {
        ConfigUpdate update = options.applyTo(change, command.operator());
        try (Quorate quorate = command.openForChange()) {
            ConfigPublisher publisher = quorate.configPublisher(name);
            Content before = current(publisher);
            if (before.revision() == 0 && !options.isNew()) {
                refuseMistypedName(quorate);
            }
            if (options.isDryRun()) {
                return checked(publisher.check(update));
            }
            Content from = base.isEmpty() ? before : ConfigCommand.read(publisher, base.getAsLong());
            Difference planned =
                    new Difference(before, new Content(0, UpdateParts.of(update).applyTo(from.entries())));
            command.notices().changing("config", "history", name);
            return plan.isPresent() ? rollOut(quorate, update, planned) : published(publisher.publish(update), planned);
        } catch (ConfigRefusedException e) {
            return checked(e.check());
        } catch (RolloutWithdrawnException e) {
            result.put("revision", e.revision());
            result.put("reason", e.reason());
            return end("withdrawn", "withdrew revision " + e.revision() + ": " + e.reason(), WITHDRAWN);
        } catch (OutcomeUnknownException e) {
            return unknown(command, String.valueOf(e.getMessage()));
        }
    }

    private void refuseMistypedName(Quorate quorate) throws InterruptedException {
        Set<String> known = Names.ofConfigs(quorate);
        if (Names.looksMistyped(name, known)) {
            throw new IllegalArgumentException("'" + name + "' was never published, and no instance reads it"
                    + Names.hint(name, known) + ". To create it, publish it with --new");
        }
    }

    /** Prints which revision was current before, and the command that undoes the change. */
    private void replaced(long revision) {
        Notices notices = command.notices();
        if (options.isCanary()) {
            notices.changed("the other instances keep revision " + revision, "config", "withdraw", name);
        } else if (revision == 0) {
            notices.changed("this is the first revision", "config", "rollback", name, 0);
        } else {
            notices.changed("this replaces revision " + revision, "config", "rollback", name, revision);
        }
    }

    /**
     * Returns the current revision, without entries if it is damaged: that must not stop the update that replaces it.
     */
    static Content current(ConfigPublisher publisher) throws InterruptedException {
        try {
            return publisher.read();
        } catch (InvalidConfigException e) {
            return new Content(publisher.status().revision(), ConfigEntries.EMPTY);
        }
    }

    @SuppressWarnings("try") // A signal interrupts this thread while the resource is open.
    private int rollOut(Quorate quorate, ConfigUpdate update, Difference planned) throws InterruptedException {
        try (Signals signals = new Signals()) {
            say(new ConfigChanges(planned).summary());
            return published(
                    quorate.configPublisher(name)
                            .rollOut(update, plan.orElseThrow().onProgress(this::say)),
                    planned);
        } catch (InterruptedException e) {
            // The last commit may be on its way. It cannot succeed after the end of the session.
            quorate.close();
            command.notices().say("interrupted. To check: " + command.notices().command("config", "status", name));
            return interrupted(planned.from().revision());
        }
    }

    /** Finds out on a new client whether an interrupted rollout has ended and left revision {@code before} current. */
    private int interrupted(long before) throws InterruptedException {
        try (Quorate quorate = command.connect()) {
            Status status = quorate.configPublisher(name).status();
            if (status.revision() != before
                    || status.canary().filter(Canary::isRollout).isPresent()) {
                return unknown(command, "the rollout was interrupted; " + status);
            }
            result.put("reason", "the command was interrupted");
            return end("withdrawn", "withdrew the rollout: the command was interrupted", WITHDRAWN);
        } catch (QuorateException e) {
            return unknown(command, "the rollout was interrupted; " + e.getMessage());
        }
    }

    /** Reports that a change may have happened, and returns the exit status. */
    static int unknown(Invocation command, String reason) {
        command.output().line("the outcome is unknown: " + reason, Map.of("outcome", "unknown", "reason", reason));
        return UNKNOWN;
    }

    private int published(Publication publication, Difference planned) {
        result.put("revision", publication.revision());
        if (!publication.isChange()) {
            return end("unchanged", "nothing to do: revision " + publication.revision() + " is equal", 0);
        }
        ConfigChanges changes = new ConfigChanges(
                publication.check().map(ConfigCheck::difference).orElse(planned));
        result.putAll(changes.byKind());
        publication.check().ifPresent(check -> result.put("check", row(check)));
        publication.check().filter(check -> plan.isEmpty()).ifPresent(this::explain);
        replaced(publication
                .check()
                .map(ConfigCheck::difference)
                .orElse(planned)
                .from()
                .revision());
        publication.evidence().ifPresent(evidence -> result.put("evidence", evidence.isSufficient()));
        boolean lacksEvidence = publication
                .evidence()
                .filter(evidence -> !evidence.isSufficient())
                .isPresent();
        String line =
                publication.revision() + ": " + changes.summary() + (lacksEvidence ? "; no evidence about errors" : "");
        return options.isCanary()
                ? end("canary", "published canary " + line, 0)
                : end("published", "published revision " + line, 0);
    }

    private int checked(ConfigCheck check) {
        ConfigChanges changes = new ConfigChanges(check.difference());
        result.putAll(changes.byKind());
        result.put("check", row(check));
        if (options.isDryRun()) {
            List<Map<String, Object>> rows = changes.rows(check.plainKeys());
            result.put("difference", rows);
            if (!command.output().isJson() && !rows.isEmpty()) {
                command.output().rows(rows);
            }
            say(changes.summary());
        }
        explain(check);
        return check.isAccepted()
                ? end("accepted", "nothing was published", 0)
                : end("refused", "nothing was published", REFUSED);
    }

    private void explain(ConfigCheck check) {
        if (check.isAccepted()) {
            say(check.toString());
            check.answers().stream()
                    .filter(answer -> !answer.unknownKeys().isEmpty())
                    .forEach(answer -> say(
                            answer.owner() + " ignores " + answer.unknownKeys().keySet()));
            return;
        }
        check.reasons().forEach(reason -> say("refused: " + reason));
        check.silent().forEach(owner -> say(owner + " did not answer"));
        boolean readsKeys =
                check.answers().stream().anyMatch(answer -> answer.unknownKeys().containsKey(ConfigEntries.DOCUMENT));
        say(
                readsKeys
                        ? "the instances read single keys and no document; apply the file with --flatten"
                        : "correct the change, mark a new key with --for-later-release, or skip the check with --force");
    }

    private static Map<String, Object> row(ConfigCheck check) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("accepted", check.isAccepted());
        row.put("reasons", check.reasons());
        row.put(
                "answered",
                check.answers().stream().map(ConfigCheck.Answer::owner).toList());
        row.put("silent", check.silent());
        row.put("unchecked", check.uncheckedKeys());
        row.put("restart", check.restartKeys());
        return row;
    }

    private int end(String outcome, String line, int status) {
        result.put("outcome", outcome);
        command.output().line(line, result);
        return status;
    }

    private void say(String line) {
        command.messages().println(Output.escaped(line));
        command.messages().flush();
    }
}
