package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.groups.Tuple.tuple;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Quorate;
import io.quorate.QuorateListener;
import io.quorate.SessionId;
import io.quorate.Subscription;
import io.quorate.config.ConfigPublisher.Content;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.config.ConfigPublisher.Status;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.config.ConfigWatcher.Rejection;
import io.quorate.recipes.testing.ImposedLimit;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tools of an operator: blocking calls, the views of all configurations, events, and the override file. */
final class ConfigOperatorTest extends RecipeContract {

    private static final String NAME = "shop";
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

    record Limits(int min, int max) {}

    private final ModelFixture model = new ModelFixture(1, Duration.ZERO);
    private final Path overrides;

    ConfigOperatorTest(@TempDir Path directory) {
        this.overrides = directory.resolve("overrides");
    }

    @Override
    public BackendFixture newFixture() {
        return model;
    }

    @Test
    void blockingCallsPublishCompareAndRollBack() throws InterruptedException {
        allowBlockingCalls();
        ConfigPublisher publisher = open("operator").configPublisher(NAME);
        ConfigUpdate update =
                limits(1, 2).by("a".repeat(128)).because("c".repeat(1024)).on(0);

        Publication first = publisher.publish(update);
        Publication second = publisher.publish(
                ConfigUpdate.create().remove("min").set("max", "3").set("step", "1"));

        assertThat(publisher.diff(first.revision(), second.revision()))
                .hasToString(first.revision() + " -> " + second.revision() + ", - min, + step, * max");
        Publication third = publisher.rollbackTo(first.revision(), "bo");
        assertThat(publisher.history()).containsExactly(third, second, first);
        assertThat(third.toString()).contains("bo", "Roll back to revision " + first.revision());
        assertThat(publisher.current()).isEqualTo(new Content(third.revision(), update.applyTo(ConfigEntries.EMPTY)));
        assertThat(publisher.status()).hasToString("0 of 0 instances run revision " + third.revision());
        assertThat(publisher.name()).isEqualTo(NAME);
        assertThat(publisher).hasToString("publisher of configuration 'shop'");
    }

    @Test
    void statusNamesTheInstancesThatAreBehind() {
        Optional<Status.Refusal> refusal = Optional.of(new Status.Refusal(17, "max: missing"));

        Status status = new Status(
                17,
                List.of(
                        instance("a", 17, Optional.empty()),
                        instance("b", 0, refusal),
                        instance("c", 0, refusal),
                        instance("d", -1, Optional.empty())));

        assertThat(status).hasToString("1 of 4 instances run revision 17; b, c kept 0: max: missing; d run none");
        assertThat(status.refusing()).extracting(Status.Instance::owner).containsExactly("b", "c");
    }

    @Test
    void toolSeesAllConfigurationsAndTheirInstances() {
        Quorate tool = open("tool");
        var contents = ConfigPublisher.watchAll(tool);
        var instances = ConfigPublisher.watchAllInstances(tool);
        long revision = publish(tool, limits(1, 2));
        ConfigWatcher<Limits> watcher = watcher().start(open("a"));
        watcher().publishStatus(false).start(open("silent"));
        settle();

        Map<String, Content> published =
                Map.of(NAME, new Content(revision, limits(1, 2).applyTo(ConfigEntries.EMPTY)));
        assertThat(contents.current()).isEqualTo(published);
        assertThat(instances.current().get(NAME))
                .extracting(Status.Instance::owner, Status.Instance::revision, Status.Instance::origin)
                .containsExactly(tuple("a", revision, Optional.of(Origin.BACKEND)));

        watcher.close();
        await(tool.commitAsync(Commit.builder()
                .update(ConfigKeys.of(NAME).root(), Bytes.utf8("quorate configuration 2\n"))
                .build()));
        settle();
        assertThat(contents.current()).as("a newer format is skipped").isEqualTo(published);
        assertThat(instances.current()).isEmpty();
    }

    @Test
    void statusThatAnOperatorDeletedReturnsWithTheNextChange() {
        Quorate client = open("a");
        publish(client, limits(1, 2));
        watcher().start(client);
        settle();
        model.service().keys().stream()
                .filter(key -> key.isChildOf(ConfigKeys.of(NAME).status()))
                .toList()
                .forEach(model::deleteRaw);

        publish(client, limits(1, 3));

        assertThat(await(client.configPublisher(NAME).statusAsync()).upToDate()).hasSize(1);
    }

    @Test
    void listenerOfTheClientReceivesEachDecision() {
        List<QuorateListener.Event> events = new ArrayList<>();
        Quorate client = open("a", options -> options.listener(events::add));
        long invalid = publish(client, limits(2, 1));
        ConfigWatcher<Limits> watcher = watcher().start(client);
        settle();
        long valid = publish(client, limits(1, 2));
        long later = publish(client, limits(3, 2));

        assertThat(events)
                .filteredOn(ConfigEvent.class::isInstance)
                .containsExactly(
                        new ConfigEvent.Rejected(NAME, invalid, -1, "min is above max"),
                        new ConfigEvent.Adopted(NAME, valid, Origin.BACKEND),
                        new ConfigEvent.Rejected(NAME, later, valid, "min is above max"))
                .allMatch(event -> event.toString().contains(NAME));
        assertThat(watcher.current().loadedAt()).isEqualTo(NOON);
        assertThat(watcher.current().toString()).contains("Limits[min=1, max=2]");
    }

    @Test
    void overrideAppliesToTheLastGoodStateIfTheNewestIsInvalid() throws IOException {
        Quorate client = open("a");
        long good = publish(client, limits(1, 2));
        ConfigWatcher<Limits> watcher = watcher().start(client);
        settle();
        long bad = publish(client, ConfigUpdate.create().set("min", "many"));

        override("max=5");

        assertThat(watcher.current().value()).isEqualTo(new Limits(1, 5));
        assertThat(watcher.current().revision()).isEqualTo(good);
        assertThat(watcher.rejection().map(Rejection::revision)).contains(bad);

        override("max=\\u12");
        assertThat(watcher.rejection().map(Rejection::revision)).contains(0L);
        override("max=5");
        assertThat(watcher.rejection().map(Rejection::revision)).contains(bad);
    }

    @Test
    void invalidOverrideDoesNotPreventTheStart() throws IOException {
        Quorate client = open("a");
        publish(client, limits(1, 2));
        override("max=0");

        ConfigWatcher<Limits> watcher = watcher().start(client);
        settle();

        assertThat(watcher.current().value()).isEqualTo(new Limits(1, 2));
        assertThat(watcher.rejection().map(Rejection::origin)).contains(Origin.OVERRIDE_FILE);
    }

    @Test
    void statusShowsAnUnreadableOverrideFileUntilItIsRepaired() throws IOException {
        Quorate client = open("a");
        publish(client, limits(1, 2));
        ConfigWatcher<Limits> watcher = watcher().start(client);
        override("max=5");
        ConfigSnapshot<Limits> before = watcher.current();

        override("max=\\u12");
        assertThat(await(client.configPublisher(NAME).statusAsync()).refusing()).hasSize(1);
        override("max=5");

        assertThat(await(client.configPublisher(NAME).statusAsync()).refusing()).isEmpty();
        assertThat(watcher.current()).isSameAs(before);
    }

    @Test
    void watcherWithoutAValueSaysWhy() {
        Quorate client = open("a");
        ConfigWatcher<Limits> watcher = watcher().start(client);
        settle();
        assertThatThrownBy(watcher::current).hasMessageContaining("nothing is published under /config/shop: min");
        assertThat(watcher.rejection()).isEmpty();

        long revision = publish(client, limits(2, 1));

        assertThatThrownBy(watcher::current)
                .hasMessageContaining("revision " + revision + " from BACKEND was refused: min is above max");
    }

    @Test
    void lastGoodFileServesAtOnceIfTheBackendRefuses() throws IOException {
        Path file = overrides.resolveSibling("last-good");
        Quorate operator = open("operator");
        ConfigPublisher publisher = operator.configPublisher(NAME);
        publish(operator, limits(1, 2));
        new LastGoodConfig(file, NAME).write(await(publisher.currentAsync()));
        ImposedLimit limit = new ImposedLimit(ImposedLimit.Kind.WATCHES);
        Quorate client = open(limit.backend(model), options("a"));
        Subscription reached = limit.reach(model, client, 0);

        ConfigWatcher<Limits> watcher =
                watcher().lastGoodFile(file).fallbackDelay(Duration.ofDays(1)).start(client);

        settle();
        assertThat(watcher.current().origin()).isEqualTo(Origin.LAST_GOOD_FILE);
        reached.close();
        eventually(() -> watcher.current().origin() == Origin.BACKEND, "the backend confirms the file");
        settle();
        assertThat(await(publisher.statusAsync()).instances())
                .extracting(Status.Instance::origin)
                .containsExactly(Optional.of(Origin.BACKEND));
    }

    private ConfigWatcher.Builder<Limits> watcher() {
        return ConfigWatcher.builder(NAME, Limits.class)
                .require(limits -> limits.min() <= limits.max(), "min is above max")
                .overrideFile(overrides)
                .overridePollInterval(Duration.ofMillis(300))
                .clock(() -> NOON);
    }

    private static ConfigUpdate limits(int min, int max) {
        return ConfigUpdate.create().set("min", "" + min).set("max", "" + max);
    }

    private static Status.Instance instance(String owner, long revision, Optional<Status.Refusal> refusal) {
        return new Status.Instance(owner, new SessionId(1), revision, Optional.empty(), refusal, List.of());
    }

    private long publish(Quorate client, ConfigUpdate update) {
        long revision =
                await(client.configPublisher(NAME).publishAsync(update.force())).revision();
        settle();
        return revision;
    }

    private void override(String text) throws IOException {
        Files.writeString(overrides, text);
        settle();
    }

    private void settle() {
        model.time().advance(Duration.ofSeconds(1));
    }
}
