package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.Quorate;
import io.quorate.TooLargeException;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.spi.Backend;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Publishes that do not fit into one commit: they can be read back, and leave nothing that is no longer needed. */
final class LargePublishTest extends RecipeContract {

    private static final String NAME = "shop";
    private static final ConfigKeys KEYS = ConfigKeys.of(NAME);

    private final ModelFixture model = new ModelFixture(1, Duration.ZERO);
    private final List<Commit> commits = new ArrayList<>();

    /** Decides which commits the backend refuses. */
    private Predicate<Commit> isRefused = commit -> false;

    @Override
    public BackendFixture newFixture() {
        return model;
    }

    @Test
    void largeValuesAreSentOnceInSmallCommitsAndReadBack() {
        ConfigPublisher publisher = publisher();
        Map<String, String> values = new TreeMap<>();
        for (int i = 0; i < 6; i++) {
            values.put("k" + i, String.valueOf(i).repeat(100_000));
        }
        ConfigEntries large = ConfigEntries.ofText(values);

        Publication first = publish(publisher, large);

        assertThat(commits).allMatch(commit -> bytesOf(commit) <= 256 * 1024);
        assertThat(commits)
                .as("the root, a marker, three for the slot, three for the archive, the head")
                .hasSize(9);
        publish(publisher, keys(1, "small"));
        assertThat(await(publisher.diffAsync(first.revision(), first.revision()))
                        .from()
                        .entries())
                .isEqualTo(large);
    }

    @Test
    void oldSlotsAndArchivesAreRemoved() {
        ConfigPublisher publisher = publisher();
        publish(publisher, many("a"));
        publish(publisher, many("b"));
        assertThat(children(KEYS.root())).hasSize(1);
        assertThat(children(KEYS.archive())).hasSize(2);
        assertThat(children(KEYS.staging())).isEmpty();

        for (int i = 1; i < ConfigUpdate.HISTORY_LIMIT; i++) {
            publish(publisher, keys(1, "" + i));
        }

        assertThat(children(KEYS.history())).hasSize(ConfigUpdate.HISTORY_LIMIT);
        // The removal of the many keys was a large publish, too.
        assertThat(children(KEYS.archive())).hasSize(2).isSubsetOf(children(KEYS.history()));
        publish(publisher, many("c"));
        assertThat(children(KEYS.history())).hasSize(ConfigUpdate.HISTORY_LIMIT);
    }

    @Test
    void publishesOfOneSessionAtOnceAllHappen() {
        ConfigPublisher publisher = publisher();

        List<CompletableFuture<Publication>> all = Stream.of("a", "b", "c")
                .map(value -> publisher.publishAsync(ConfigUpdate.replaceAll(many(value))))
                .toList();

        assertThat(all.stream().map(this::await).map(Publication::number)).containsExactlyInAnyOrder(1L, 2L, 3L);
        settle();
        assertThat(children(KEYS.root())).hasSize(1);
        assertThat(children(KEYS.archive())).isEqualTo(children(KEYS.history()));
    }

    @Test
    void refusedPublishLeavesNothing() {
        ConfigPublisher publisher = publisher();
        publish(publisher, keys(1, "small"));
        Set<Key> before = model.service().keys();
        isRefused = commit -> !commit.guards().isEmpty() && bytesOf(commit) > 0;

        assertThatThrownBy(() -> publish(publisher, many("a"))).isInstanceOf(BackendUnavailableException.class);

        settle();
        assertThat(model.service().keys())
                .filteredOn(key ->
                        !KEYS.archive().startsWith(key) && !KEYS.staging().startsWith(key))
                .containsExactlyInAnyOrderElementsOf(before);

        isRefused = commit -> true;
        assertThatThrownBy(() -> publish(publisher, many("a"))).isInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void slotOfARunningPublishIsKeptUntilItsSessionEnds() {
        ConfigPublisher publisher = publisher();
        publish(publisher, keys(1, "small"));
        Quorate other = open("other");
        long marker = await(other.commitAsync(Commit.builder()
                        .createOwned(KEYS.staging().child("running"), null)
                        .build()))
                .revision();
        String name = PublicationRecord.nameOf(2, Long.toString(marker));
        Key slot = KEYS.root().child("." + name);
        Key archive = KEYS.archive().child(name);
        Key foreign = KEYS.archive().child("notes");
        await(other.commitAsync(Commit.builder()
                .create(slot.child("k"), Bytes.EMPTY)
                .create(archive.child("000000"), Bytes.EMPTY)
                .create(foreign, Bytes.EMPTY)
                .build()));

        publish(publisher, many("a"));
        assertThat(model.service().keys()).contains(slot, archive, foreign);

        await(other.closeAsync());
        publish(publisher, many("b"));
        assertThat(model.service().keys()).doesNotContain(slot, archive).contains(foreign);
    }

    @Test
    void valueBeyondTheLimitIsRefusedBeforeAnyCommit() {
        ConfigPublisher publisher = publisher();
        ConfigEntries entries =
                keys(1, "x".repeat(model.backend().capabilities().maxValueBytes() + 1));

        assertThatThrownBy(() -> publish(publisher, entries)).isInstanceOf(TooLargeException.class);

        assertThat(commits).isEmpty();
    }

    @Test
    void publishThatAlwaysConflictsEnds() {
        ConfigPublisher publisher = publisher();
        publish(publisher, keys(1, "small"));
        Key outdated = KEYS.history().child(PublicationRecord.nameOf(1));
        await(open("other")
                .commitAsync(
                        Commit.builder().create(outdated.child("foreign"), null).build()));
        for (int i = 1; i < ConfigUpdate.HISTORY_LIMIT; i++) {
            publish(publisher, keys(1, "" + i));
        }

        assertThatThrownBy(() -> publish(publisher, keys(1, "last"))).isInstanceOf(CommitFailedException.class);
    }

    private ConfigPublisher publisher() {
        Backend observed = AlteredBackend.intercepting(model.backend(), (target, method, arguments, call) -> {
            if (method.equals("commit") && arguments.get(0) instanceof Commit commit) {
                commits.add(commit);
                if (isRefused.test(commit)) {
                    return CompletableFuture.failedFuture(new BackendUnavailableException("refused", null));
                }
            }
            return call.get();
        });
        return open(observed, options("publisher")).configPublisher(NAME);
    }

    private Publication publish(ConfigPublisher publisher, ConfigEntries entries) {
        Publication publication = await(publisher.publishAsync(ConfigUpdate.replaceAll(entries)));
        settle();
        return publication;
    }

    private void settle() {
        model.time().advance(Duration.ofSeconds(1));
    }

    private List<String> children(Key parent) {
        return model.service().keys().stream()
                .filter(key -> key.isChildOf(parent))
                .map(Key::name)
                .sorted()
                .toList();
    }

    /** Returns more keys than fit into one commit. */
    private ConfigEntries many(String value) {
        return keys(model.backend().capabilities().maxCommitSize() + 1, value);
    }

    private static ConfigEntries keys(int count, String value) {
        Map<String, String> values = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            values.put("k" + i, value);
        }
        return ConfigEntries.ofText(values);
    }

    private static int bytesOf(Commit commit) {
        return commit.ops().stream()
                .mapToInt(op -> op instanceof Op.Create create
                        ? Objects.requireNonNullElse(create.value(), Bytes.EMPTY)
                                .size()
                        : 0)
                .sum();
    }
}
