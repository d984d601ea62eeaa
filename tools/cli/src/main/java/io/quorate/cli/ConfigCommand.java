package io.quorate.cli;

import io.quorate.Quorate;
import io.quorate.config.ConfigCheck;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigPublisher.Content;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.config.ConfigPublisher.Status;
import io.quorate.config.ConfigRefusedException;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.internal.PlainText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Reads, watches and changes configurations. */
@Command(name = "config", description = "Reads, watches and changes a configuration.")
final class ConfigCommand implements Runnable {

    private static final String NAME = "The name of the configuration, such as shop/orders.";

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private QuorateCommand parent;

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Override
    public void run() {
        throw QuorateCommand.withoutSubcommand(spec);
    }

    @Command(description = "Lists all configurations, and how many instances run their newest revisions.")
    int list() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            Map<String, List<Status.Instance>> instances =
                    Queues.read(quorate.admin().watchConfigInstances());
            List<Map<String, Object>> rows = new ArrayList<>();
            Queues.read(quorate.admin().watchConfigs()).forEach((name, content) -> {
                Status status = new Status(content.revision(), instances.getOrDefault(name, List.of()));
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("name", name);
                row.put("revision", content.revision());
                row.put("instances", status.instances().size());
                row.put("current", status.upToDate().size());
                row.put("refusing", status.refusing().size());
                rows.add(row);
            });
            parent.output().rows(rows);
            return 0;
        }
    }

    @Command(description = "Prints the configuration, or the value of one key as it is.")
    int get(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Parameters(arity = "0..1", paramLabel = "KEY", description = "One key.") @Nullable String key)
            throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            Content content = quorate.configPublisher(name).current();
            if (content.revision() == 0) {
                throw new IllegalArgumentException("'" + name + "' was never published; see quorate config list");
            }
            if (key == null) {
                print(content.revision(), content.entries());
                return 0;
            }
            Optional<String> value = content.entries().text(key);
            value.ifPresent(text -> spec.commandLine().getOut().println(text));
            return value.isPresent() ? 0 : 1;
        }
    }

    private void print(long revision, ConfigEntries entries) {
        Map<String, String> values = new TreeMap<>();
        entries.keys().forEach(key -> values.put(key, entries.text(key).orElse("")));
        if (parent.output().isJson()) {
            parent.output().line("", Map.of("revision", revision, "values", values));
        } else {
            parent.output().line("# revision " + revision, "");
            values.forEach((key, value) -> parent.output().line(key + "=" + value, ""));
        }
    }

    @Command(description = "Prints the configuration now and after each change, until it is interrupted.")
    int watch(@Parameters(paramLabel = "NAME", description = NAME) String name) throws InterruptedException {
        try (Quorate quorate = parent.open();
                ConfigWatcher<ConfigEntries> watcher = ConfigWatcher.builder(
                                name, ConfigCodec.raw()) // This process does not run the configuration.
                        .publishStatus(false)
                        .start(quorate)) {
            watcher.onChange(change -> {
                print(change.after().revision(), change.after().value());
                spec.commandLine().getOut().flush();
            });
            new CountDownLatch(1).await();
            return 0;
        }
    }

    @Command(
            description =
                    "Changes keys in one step, if the running instances accept that. Otherwise the exit status is 1.")
    int publish(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Parameters(index = "1..*", arity = "0..*", paramLabel = "KEY=VALUE", description = "The keys to set.")
                    @Nullable
                    List<String> pairs,
            @Option(names = "--file", paramLabel = "FILE", description = "A properties file in UTF-8 with keys to set.")
                    @Nullable
                    Path file,
            @Option(
                            names = "--document",
                            paramLabel = "FILE",
                            description = "A file that becomes the whole configuration, such as JSON or YAML.")
                    @Nullable
                    Path document,
            @Option(names = "--remove", paramLabel = "KEY", description = "A key to remove.") @Nullable
                    List<String> removed,
            @Option(names = "--on", paramLabel = "REVISION", description = "Fails unless this revision is current.")
                    @Nullable
                    Long revision,
            @Option(
                            names = "--because",
                            paramLabel = "TEXT",
                            defaultValue = "",
                            description = "The reason, for the history.")
                    String reason,
            @Option(
                            names = "--for-later-release",
                            paramLabel = "KEY",
                            description = "A key that no running instance needs to know.")
                    @Nullable
                    List<String> laterKeys,
            @Mixin RolloutOptions rollout)
            throws InterruptedException, IOException {
        ConfigUpdate update =
                document == null ? ConfigUpdate.create() : ConfigUpdate.document(read(document, PlainText::decode));
        Map<String, String> set = new HashMap<>(file == null ? Map.of() : read(file, PlainText::parseProperties));
        set.putAll(values(pairs == null ? List.of() : pairs));
        update = update.setAll(set).because(reason);
        for (String key : removed == null ? List.<String>of() : removed) {
            if (set.containsKey(key)) {
                throw new IllegalArgumentException(key + " is both set and removed; choose one");
            }
            update = update.remove(key);
        }
        if (update.changes().isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "name something to change: KEY=VALUE, --file, --document or --remove");
        }
        if (revision != null) {
            update = update.on(revision);
        }
        for (String key : laterKeys == null ? List.<String>of() : laterKeys) {
            update = update.forLaterRelease(key);
        }
        return send(name, update.requireAnswer(), rollout);
    }

    private static Map<String, String> values(List<String> pairs) {
        Map<String, String> values = new HashMap<>();
        for (String pair : pairs) {
            int equals = pair.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("write each change as KEY=VALUE, and quote a value with spaces");
            }
            String key = pair.substring(0, equals);
            if (values.put(key, pair.substring(equals + 1)) != null) {
                throw new IllegalArgumentException(key + " is set twice; leave one of the values");
            }
        }
        return values;
    }

    private static <T> T read(Path file, Function<byte[], T> parser) throws IOException {
        try {
            return parser.apply(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + " " + e.getMessage(), e);
        }
    }

    private int send(String name, ConfigUpdate change, RolloutOptions rollout) throws InterruptedException {
        ConfigUpdate update = rollout.applyTo(change.by(System.getProperty("user.name")));
        try (Quorate quorate = parent.open()) {
            ConfigPublisher publisher = quorate.configPublisher(name);
            if (rollout.isDryRun()) {
                return notPublished(publisher.check(update));
            }
            Publication publication = publisher.publish(update);
            Map<String, Object> row = row(publication);
            row.put("canary", rollout.isCanary());
            publication.check().ifPresent(check -> row.put("check", row(check)));
            publication.check().ifPresent(this::explain);
            parent.output()
                    .line(
                            (rollout.isCanary() ? "published canary " : "published revision ") + publication.revision(),
                            row);
            return 0;
        } catch (ConfigRefusedException e) {
            return notPublished(e.check());
        }
    }

    private int notPublished(ConfigCheck check) {
        explain(check);
        parent.output().line("nothing was published", Map.of("check", row(check)));
        return check.isAccepted() ? 0 : 1;
    }

    /** Prints the answers to the standard error, so that the standard output is one line for scripts. */
    private void explain(ConfigCheck check) {
        List<String> lines = new ArrayList<>();
        if (check.isAccepted()) {
            lines.add(check.toString());
            check.answers().stream()
                    .filter(answer -> !answer.unknownKeys().isEmpty())
                    .forEach(answer -> lines.add(
                            answer.owner() + " ignores " + answer.unknownKeys().keySet()));
        } else {
            check.reasons().forEach(reason -> lines.add("refused: " + reason));
            check.silent().forEach(owner -> lines.add(owner + " did not answer"));
            lines.add("correct the change, mark a new key with --for-later-release, or skip the check with --force");
        }
        lines.forEach(line -> spec.commandLine().getErr().println(Output.escaped(line)));
    }

    @Command(description = "Publishes the canary to all instances, or with --canary to further ones.")
    int promote(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Parameters(paramLabel = "REVISION", description = "The canary, as quorate config status shows it.")
                    long revision,
            @Mixin RolloutOptions rollout)
            throws InterruptedException {
        return send(name, ConfigUpdate.promote(revision).requireAnswer(), rollout);
    }

    @Command(description = "Ends the canary. The exit status is 1 if there is none.")
    int withdraw(@Parameters(paramLabel = "NAME", description = NAME) String name) throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            boolean wasRunning = quorate.configPublisher(name).withdrawCanary();
            parent.output()
                    .line(wasRunning ? "withdrew the canary" : "no canary is running", Map.of("withdrawn", wasRunning));
            return wasRunning ? 0 : 1;
        }
    }

    @Command(description = "Publishes the configuration of an earlier revision again.")
    int rollback(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Parameters(paramLabel = "REVISION", description = "A revision that quorate config history shows.")
                    long revision,
            @Mixin RolloutOptions rollout)
            throws InterruptedException {
        return send(name, ConfigUpdate.rollbackTo(revision), rollout);
    }

    @Command(description = "Shows the latest publications, the newest first.")
    int history(@Parameters(paramLabel = "NAME", description = NAME) String name) throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            parent.output()
                    .rows(quorate.configPublisher(name).history().stream()
                            .map(ConfigCommand::row)
                            .toList());
            return 0;
        }
    }

    private static Map<String, Object> row(ConfigCheck check) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("accepted", check.isAccepted());
        row.put("reasons", check.reasons());
        row.put(
                "answered",
                check.answers().stream().map(ConfigCheck.Answer::owner).toList());
        row.put("silent", check.silent());
        return row;
    }

    private static Map<String, Object> row(Publication publication) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("revision", publication.revision());
        row.put("published", publication.publishedAt());
        row.put("author", publication.author());
        row.put("reason", publication.comment());
        return row;
    }

    @Command(description = "Compares two revisions. The exit status is 1 if they differ.")
    int diff(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Parameters(paramLabel = "FROM", description = "The earlier revision.") long from,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "TO",
                            description = "The later revision. The default is the current one.")
                    @Nullable
                    Long to)
            throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            ConfigPublisher publisher = quorate.configPublisher(name);
            ConfigPublisher.Difference difference =
                    publisher.diff(from, to == null ? publisher.current().revision() : to);
            List<Map<String, Object>> rows =
                    difference.from().entries().differenceTo(difference.to().entries()).stream()
                            .map(key -> {
                                Map<String, Object> row = new LinkedHashMap<>();
                                row.put("key", key);
                                row.put(
                                        "from",
                                        difference.from().entries().text(key).orElse(""));
                                row.put(
                                        "to",
                                        difference.to().entries().text(key).orElse(""));
                                return row;
                            })
                            .toList();
            parent.output().rows(rows);
            return rows.isEmpty() ? 0 : 1;
        }
    }

    @Command(
            description =
                    "Shows which instance runs which revision, and why one refuses the newest. The exit status is 1 if one does not run it.")
    int status(@Parameters(paramLabel = "NAME", description = NAME) String name) throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            Status status = quorate.configPublisher(name).status();
            parent.output()
                    .rows(status.instances().stream().map(ConfigCommand::row).toList());
            status.canary()
                    .ifPresent(canary -> spec.commandLine()
                            .getErr()
                            .println(Output.escaped("canary " + canary.revision() + " by " + canary.author()
                                    + " is for " + canary.instances())));
            boolean areCurrent = status.upToDate().size() + status.onCanary().size()
                    == status.instances().size();
            return areCurrent && status.refusing().isEmpty() ? 0 : 1;
        }
    }

    private static Map<String, Object> row(Status.Instance instance) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("instance", instance.owner());
        row.put("revision", instance.revision() < 0 ? "none" : instance.revision());
        row.put(
                "from",
                instance.origin()
                        .map(origin -> origin.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                        .orElse(""));
        row.put("ignores", String.join(",", instance.ignoredKeys()));
        row.put(
                "refuses",
                instance.refusal()
                        .map(Status.Refusal::revision)
                        .map(String::valueOf)
                        .orElse(""));
        row.put("reason", instance.refusal().map(Status.Refusal::reason).orElse(""));
        return row;
    }
}
