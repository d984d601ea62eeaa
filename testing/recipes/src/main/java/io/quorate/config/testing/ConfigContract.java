package io.quorate.config.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Quorate;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.TooLargeException;
import io.quorate.Watcher;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.DefaultValue;
import io.quorate.spi.testing.FaultKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Contract of configurations, for every backend. This class checks watchers. Its superclasses check publishers, files
 * and faults.
 *
 * <p>A backend's test module extends this class and supplies a fixture. Tests with blocking calls need real time.
 */
public abstract class ConfigContract extends ConfigFaultContract {

    /** A configuration in which a mixture of two states is recognizable. */
    record Uniform(Map<String, Integer> values) {
        /** Returns the one value that all keys have; fails if they differ. */
        int value() {
            assertThat(Set.copyOf(values.values()))
                    .as("a mix of two publishes: %s", values)
                    .hasSize(1);
            return values.values().iterator().next();
        }
    }

    private static ConfigWatcher.Builder<String> documentWatcher() {
        return ConfigWatcher.builder(
                NAME, entries -> entries.text(ConfigEntries.DOCUMENT).orElseThrow());
    }

    @Test
    void readersSeeWholePublishesInOrderAndAlwaysTheLast() {
        List<Reader> readers = IntStream.range(0, 20)
                .mapToObj(i -> new Reader(open("reader-" + i)))
                .toList();
        ConfigPublisher publisher = open("publisher").configPublisher(NAME);
        List<Integer> committed = new ArrayList<>();
        for (int i = 1; i <= 100; i++) {
            // A check would let the readers catch up before each publish.
            await(publisher.publishAsync(uniform(50, i).force()));
            committed.add(i);
        }

        readers.forEach(reader -> reader.sees(committed));
    }

    @Test
    void revisionMayFillOneValueOfTheBackend() {
        Quorate client = open("publisher");
        ConfigPublisher publisher = client.configPublisher(NAME);
        ConfigWatcher<String> watcher = documentWatcher().start(open("reader"));
        eventually(() -> status(publisher).instances().size() == 1, "the instance checks updates");
        int limit = session(client).capabilities().maxValueBytes();
        String largest = "x".repeat(limit - 100);

        publish(client, ConfigUpdate.document(largest));

        assertThat(first(watcher).value()).isEqualTo(largest);
        assertThatThrownBy(() -> publish(client, ConfigUpdate.create().set("more", "x".repeat(100))))
                .isInstanceOf(TooLargeException.class)
                .hasMessageContaining("configuration 'shop/orders': at most " + limit);
    }

    @Test
    void configurationOfDefaultsNeedsNoPublish() {
        record Defaults(@DefaultValue("8") int threads, List<String> hosts) {}

        ConfigSnapshot<Defaults> snapshot =
                first(ConfigWatcher.builder(NAME, Defaults.class).start(open("a")));

        assertThat(snapshot.value()).isEqualTo(new Defaults(8, List.of()));
        assertThat(snapshot.revision()).isZero();
    }

    @Test
    void listenerReceivesBothSnapshotsAndTheChangedKeys() {
        Quorate client = open("a");
        publish(client, limits(1, 5));
        ConfigWatcher<Limits> watcher = limitsWatcher().start(client);
        ConfigSnapshot<Limits> first = first(watcher);
        List<Watcher.Change<ConfigSnapshot<Limits>>> changes = new CopyOnWriteArrayList<>();
        watcher.onChange(changes::add);
        eventually(() -> changes.size() == 1, "the listener receives the current value at once");

        publish(client, ConfigUpdate.create().set("max", "9").set("timeout", "5s"));
        eventually(() -> changes.size() == 2, "the listener receives the change");

        assertThat(changes.get(0)).isEqualTo(new Watcher.Change<>(first, first));
        assertThat(first.changedKeys()).containsExactly("max", "min");
        assertThat(changes.get(1).before()).isEqualTo(first);
        assertThat(changes.get(1).after().value()).isEqualTo(new Limits(1, 9, Duration.ofSeconds(5)));
        assertThat(changes.get(1).after().changedKeys()).containsExactlyInAnyOrder("max", "timeout");
    }

    @Test
    void lateListenerReceivesAllKeysAsChanged() {
        Quorate client = open("a");
        publish(client, limits(1, 5));
        ConfigWatcher<Limits> watcher = limitsWatcher().start(client);
        first(watcher);
        publish(client, limits(1, 6));
        ConfigSnapshot<Limits> second =
                await(watcher.awaitAsync(snapshot -> snapshot.value().max() == 6));

        CompletableFuture<ConfigSnapshot<Limits>> received = new CompletableFuture<>();
        watcher.onChange(change -> received.complete(change.after()));

        assertThat(await(received).changedKeys()).containsExactly("max", "min");
        assertThat(second.changedKeys()).containsExactly("max");
    }

    @Test
    void listenerThatIsRegisteredTwiceIsClosedOnce() {
        Quorate client = open("a");
        publish(client, limits(1, 5));
        ConfigWatcher<Limits> watcher = limitsWatcher().start(client);
        List<Integer> received = new CopyOnWriteArrayList<>();
        Consumer<Watcher.Change<ConfigSnapshot<Limits>>> listener =
                change -> received.add(change.after().value().max());
        Subscription first = watcher.onChange(listener);
        watcher.onChange(listener);
        eventually(() -> received.size() == 2, "both registrations receive the current value");

        first.close();
        publish(client, limits(1, 6));

        eventually(() -> received.equals(List.of(5, 5, 6)), "the second registration receives the change");
    }

    @Test
    void numbersContinueAfterTheHeadWasDeletedByHand() {
        fixture().require(FaultKind.DELETE_RAW);
        Quorate client = open("a");
        publish(client, limits(1, 5));
        publish(client, limits(1, 6));

        fixture().deleteRaw(ROOT);

        assertThat(publish(client, limits(1, 7)).revision()).isEqualTo(3);
    }

    @Test
    void invalidConfigurationNeverBecomesCurrent() {
        Quorate client = open("a");
        publish(client, limits(1, 5));
        ConfigWatcher<Limits> watcher = limitsWatcher().start(client);
        ConfigSnapshot<Limits> good = first(watcher);
        List<ConfigWatcher.Rejection> rejections = new CopyOnWriteArrayList<>();
        watcher.onRejection(rejections::add);
        List<Limits> seen = new CopyOnWriteArrayList<>();
        watcher.onChange(change -> seen.add(change.after().value()));

        long undecodable = publish(
                        client,
                        ConfigUpdate.create()
                                .set("max", "many")
                                .set("maximum", "7")
                                .remove("min")
                                .force())
                .revision();
        eventually(() -> rejections.size() == 1, "the first rejection arrives");
        assertThat(watcher.current()).isEqualTo(good);
        long invalid = publish(
                        client,
                        ConfigUpdate.replaceAll(ConfigEntries.ofText(Map.of("min", "9", "max", "2")))
                                .force())
                .revision();
        eventually(() -> rejections.size() == 2, "the second rejection arrives");
        assertThat(watcher.current()).isEqualTo(good);
        assertThat(watcher.rejection()).contains(rejections.get(1));
        publish(client, limits(2, 3));
        eventually(() -> watcher.current().value().min() == 2, "a good one is current again");

        assertThat(rejections.get(0).revision()).isEqualTo(undecodable);
        assertThat(rejections.get(0).reasons())
                .containsExactlyInAnyOrder(
                        "min: missing; it must be an int",
                        "max: the value is not an int",
                        "maximum: unknown key; there are min, max, timeout");
        assertThat(rejections.get(1).revision()).isEqualTo(invalid);
        assertThat(rejections.get(1).reasons()).containsExactly("min is above max");
        assertThat(watcher.rejection()).isEmpty();
        eventually(() -> seen.size() == 2, "the listener has received both");
        assertThat(seen).extracting(Limits::min).containsExactly(1, 2);
    }

    /** The JDK's exceptions repeat their input, and a validator may pass them on. */
    @Test
    void reasonForARejectionContainsNoValue() {
        Quorate client = open("a");
        String value = "postgres://app:hunter2 x@db/shop";
        publish(client, ConfigUpdate.create().set("database", value));

        ConfigWatcher<ConfigEntries> watcher = ConfigWatcher.builder(NAME, ConfigCodec.raw())
                .validator(entries -> List.of("password " + Integer.parseInt(value)))
                .start(client);

        eventually(() -> watcher.rejection().isPresent(), "the rejection arrives");
        assertThat(watcher.rejection().orElseThrow().reasons()).containsExactly("For input string: \"***\"");
    }

    @Test
    void statusShowsWhichInstanceRunsWhichRevision() {
        Quorate a = open("a");
        Quorate b = open("b");
        Quorate c = open("c");
        ConfigPublisher publisher = a.configPublisher(NAME);
        long old = publish(a, limits(1, 5)).revision();
        first(limitsWatcher().start(a));
        first(limitsWatcher().start(b));
        first(limitsWatcher()
                .require(limits -> limits.max() < 100, "this instance has not the memory for max")
                .start(c));

        long fresh = publish(a, limits(1, 500).force()).revision();
        eventually(() -> status(publisher).upToDate().size() == 2, "two run it");
        eventually(() -> status(publisher).refusing().size() == 1, "one refused it");

        ConfigPublisher.Status status = status(publisher);
        assertThat(status.instances()).hasSize(3);
        ConfigPublisher.Status.Instance refusing = status.refusing().get(0);
        assertThat(refusing.owner()).isEqualTo("c");
        assertThat(refusing.revision()).isEqualTo(old);
        assertThat(refusing.refusal())
                .contains(new ConfigPublisher.Status.Refusal(fresh, "this instance has not the memory for max"));
        assertThat(status)
                .hasToString("2 of 3 instances accepted revision " + fresh + "; c kept " + old
                        + ": this instance has not the memory for max");
        await(c.closeAsync());
        eventually(() -> status(publisher).instances().size() == 2, "a closed client has no status");
    }

    @Test
    void lastGoodSnapshotSurvivesADeletion() {
        Quorate a = open("a");
        publish(a, limits(1, 5));
        ConfigWatcher<Limits> watcher = limitsWatcher().start(a);
        ConfigSnapshot<Limits> good = first(watcher);

        ConfigPublisher publisher = a.configPublisher(NAME);
        eventually(() -> status(publisher).instances().size() == 1, "its status is published");

        assertThatThrownBy(() -> await(publisher.deleteAsync())).hasMessageContaining("is in use by [a]");
        await(publisher.forceDeleteAsync());

        eventually(() -> watcher.rejection().isPresent(), "it is refused");
        assertThat(watcher.current()).isEqualTo(good);
        assertThat(watcher.rejection().orElseThrow().reasons())
                .singleElement()
                .asString()
                .contains("deleted");
        assertThat(publish(a, limits(1, 6)).revision()).isEqualTo(good.revision());
        eventually(() -> watcher.current().value().max() == 6, "another revision with the same number arrives");
    }

    @Test
    void treeOfAnotherToolIsWatchedAndPublishedTo() {
        Quorate a = open("a");
        await(a.commitAsync(Commit.builder()
                .create(ROOT.child("min"), Bytes.utf8("1"))
                .create(ROOT.child("max"), Bytes.utf8("5"))
                .create(ROOT.child("timeout"), Bytes.utf8("1s"))
                .build()));
        ConfigWatcher<Limits> watcher = limitsWatcher().start(a);
        assertThat(first(watcher).value()).isEqualTo(new Limits(1, 5, Duration.ofSeconds(1)));

        await(a.commitAsync(Commit.builder()
                .update(ROOT.child("max"), Bytes.utf8("7"))
                .delete(ROOT.child("timeout"))
                .build()));
        eventually(
                () -> watcher.current().value().equals(new Limits(1, 7, Duration.ofSeconds(30))),
                "a change by hand arrives");

        publish(a, ConfigUpdate.create().set("min", "2").ifRevision(0));
        eventually(() -> watcher.current().revision() == 1, "the publish arrives");
        assertThat(watcher.current().value()).isEqualTo(new Limits(2, 7, Duration.ofSeconds(30)));

        publish(a, ConfigUpdate.rollbackTo(0));
        eventually(() -> watcher.current().value().min() == 1, "the tree is still there to return to");
    }

    @Test
    void publishedDocumentIsReadBack() {
        ConfigPublisher publisher = open("a").configPublisher(NAME);
        ConfigWatcher<String> watcher = documentWatcher().start(open("b"));
        ConfigPublisher.Publication first = await(publisher.publishAsync(ConfigUpdate.document("{\"max\": 1}")));
        assertThat(first(watcher).value()).isEqualTo("{\"max\": 1}");
        assertThat(watcher.current().revision()).isEqualTo(first.revision());

        String large = "{\"text\": \"" + "x".repeat(300 * 1024) + "\"}";
        await(publisher.publishAsync(ConfigUpdate.document(large).ifRevision(first.revision())));
        eventually(() -> watcher.current().value().equals(large), "a large document arrives");
        await(publisher.publishAsync(ConfigUpdate.rollbackTo(first.revision()).by("ana")));
        eventually(() -> watcher.current().value().equals("{\"max\": 1}"), "the first document is back");
        eventually(() -> status(publisher).upToDate().size() == 1, "the publisher sees the instance");
    }

    @Test
    void valueOfAPlainRootIsADocument() {
        Quorate a = open("a");
        await(session(a)
                .commit(Commit.builder().create(ROOT, Bytes.utf8("hello")).build()));
        ConfigWatcher<String> watcher = documentWatcher().start(a);

        assertThat(first(watcher).value()).isEqualTo("hello");
        await(session(a)
                .commit(Commit.builder().update(ROOT, Bytes.utf8("world")).build()));
        eventually(() -> watcher.current().value().equals("world"), "the change arrives");
        publish(a, ConfigUpdate.document("published"));
        eventually(() -> watcher.current().value().equals("published"), "a publish takes its place");
    }

    @Test
    void closedWatcherLeavesNothingAndKeepsItsLastValue() {
        Quorate a = open("a");
        ConfigPublisher publisher = open("b").configPublisher(NAME);
        publish(a, limits(1, 5));
        ConfigWatcher<Limits> watcher = limitsWatcher().start(a);
        first(watcher);
        eventually(() -> status(publisher).instances().size() == 1, "its status is published");

        watcher.close();
        watcher.close();

        eventually(() -> recipeWatches() == 0, "its watch is gone");
        eventually(() -> status(publisher).instances().isEmpty(), "its status is gone");
        assertThat(watcher.current().value().max()).isEqualTo(5);
        assertThat(watcher.isConnected()).isFalse();
    }

    @Test
    void firstValueFailsIfTheWatcherIsClosed() {
        ConfigWatcher<Limits> watcher = limitsWatcher().start(open("a"));
        CompletableFuture<ConfigSnapshot<Limits>> first = watcher.awaitAsync(any -> true);
        assertThatThrownBy(watcher::current).isInstanceOf(BackendUnavailableException.class);

        watcher.close();

        assertThatThrownBy(() -> await(first))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("closed");
    }

    @Tag("real-time")
    @Test
    void awaitReturnsWithinItsLimitAndSaysWhatIsMissing() throws Exception {
        assumeRealTime();
        Quorate a = open("a");
        ConfigWatcher<Limits> watcher = limitsWatcher().start(a);

        assertThatThrownBy(() -> {
                    eventually(
                            () -> !unavailable(watcher).matches("(?s).*not (answered|decoded).*"),
                            "the answer is decoded");
                    watcher.await(Duration.ofMillis(10));
                })
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining("nothing is published under /config/shop~/orders")
                .hasMessageContaining("min: missing");
        a.configPublisher(NAME).publish(limits(1, 5));
        assertThat(watcher.await(Duration.ofSeconds(30)).value().max()).isEqualTo(5);
        assertThat(a.configPublisher(NAME).status().revision())
                .isEqualTo(watcher.current().revision());
    }

    /**
     * One call of a reader's listener.
     *
     * @param values the different values of all keys: more than one if publishes are mixed
     * @param followsTheOneBefore whether its earlier snapshot is that of the last call
     */
    private record Call(long revision, Set<Integer> values, boolean followsTheOneBefore) {}

    /** Records the calls of a watcher's listener, and checks them in the end. */
    private final class Reader {

        private final ConfigWatcher<Uniform> watcher;
        private final List<Call> received = new CopyOnWriteArrayList<>();
        private Optional<ConfigSnapshot<Uniform>> last = Optional.empty();

        Reader(Quorate client) {
            watcher = ConfigWatcher.builder(NAME, Uniform.class)
                    .publishStatus(false)
                    .start(client);
            watcher.onChange(this::note);
        }

        private void note(Watcher.Change<ConfigSnapshot<Uniform>> change) {
            received.add(new Call(
                    change.after().revision(),
                    Set.copyOf(change.after().value().values().values()),
                    change.before().equals(last.orElse(change.after()))));
            last = Optional.of(change.after());
        }

        void sees(List<Integer> committed) {
            int newest = committed.get(committed.size() - 1);
            eventually(
                    () -> !received.isEmpty()
                            && received.get(received.size() - 1).values().contains(newest),
                    "the last publish arrives");
            assertThat(watcher.current().value().value()).isEqualTo(newest);
            assertThat(received).allSatisfy(one -> {
                assertThat(one.values()).as("not a mix").hasSizeLessThanOrEqualTo(1);
                assertThat(one.followsTheOneBefore()).isTrue();
            });
            assertThat(received)
                    .as("once per revision, in order")
                    .extracting(Call::revision)
                    .isSorted()
                    .doesNotHaveDuplicates();
            List<Integer> values =
                    received.stream().flatMap(one -> one.values().stream()).toList();
            assertThat(isSubsequence(values, committed))
                    .as("%s arrive in the order of %s", values, committed)
                    .isTrue();
        }
    }

    private static boolean isSubsequence(List<Integer> part, List<Integer> whole) {
        int found = 0;
        for (Integer element : whole) {
            if (found < part.size() && part.get(found).equals(element)) {
                found++;
            }
        }
        return found == part.size();
    }

    private static String unavailable(ConfigWatcher<?> watcher) {
        try {
            watcher.current();
            return "";
        } catch (BackendUnavailableException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
