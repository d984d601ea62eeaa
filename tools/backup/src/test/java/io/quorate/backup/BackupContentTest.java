package io.quorate.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.queue.TaskQueue;
import io.quorate.queue.internal.StoredTask;
import io.quorate.spi.BackupSupport;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Export;
import io.quorate.spi.Generation;
import io.quorate.support.Gate;
import io.quorate.testing.PagedExport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;

/** The entries that a backup has, and how a restore writes them. */
final class BackupContentTest extends TwoSites {

    private static final List<Export.Grant> READ_ONLY = List.of(new Export.Grant(1, "digest", "ann:hash"));

    /** The answer of the target when a restore tries an access list on a temporary entry. */
    private CompletableFuture<Void> trial = completedFuture(null);

    private static BackupSupport exporting(Supplier<Export> export) {
        return new BackupSupport() {
            @Override
            public Optional<Export> export() {
                return Optional.of(export.get());
            }
        };
    }

    /** Lets the source export entries that the model could not have. */
    private void export(long omitted, Stream<Export.Item> items) {
        Export.Page page = new Export.Page(items.toList(), Map.of(), omitted, true);
        source.support = session -> exporting(() -> new Export() {
            @Override
            public CompletableFuture<Page> next() {
                return completedFuture(page);
            }

            @Override
            public void close() {}
        });
    }

    private static Export.Item item(String key, int bytes, List<Export.Grant> accessList) {
        return new Export.Item(new Entry(Key.of(key), Bytes.of(new byte[bytes]), 1, 1, null, NOW), accessList);
    }

    @Test
    void entriesThatChangeDuringABackupHaveTheirLastState() throws Exception {
        Stream.of("a1", "a2", "a3", "a4", "z1", "z2", "z3").forEach(name -> source.put("/shop/" + name, "old"));
        source.support = session -> exporting(() -> new PagedExport(session, 2));

        BackupSummary summary = backUp(at(Progress.Phase.READING, () -> {
            Stream.of("a1", "a2", "z1", "z2").forEach(name -> source.delete("/shop/" + name));
            Stream.of("a0", "a2", "a3", "z0", "z2", "z3").forEach(name -> source.put("/shop/" + name, "changed"));
        }));
        restore();

        assertThat(target.data()).isEqualTo(source.data());
        assertThat(summary.entries()).isEqualTo(9);
        assertThat(target.entry("/shop/a2").orElseThrow().createRevision())
                .as("an entry that was created again is younger than its siblings")
                .isGreaterThan(target.entry("/shop/z3").orElseThrow().createRevision());
    }

    @Test
    void backupLeavesOutUnusedQueuesAndEntriesOfSessions() throws Exception {
        source.put("/shop/locks/free", "");
        source.put("/shop/semaphores/permits/tills", "3");
        source.put("/shop/flag", "");
        source.put("/shop/~used", "yes");
        source.put("/shop/eu/quorate/sessions/slot", "of ZooKeeper");
        source.setGeneration("/shop/eu", Generation.State.ACTIVE, 5);
        source.commit(Commit.builder().createOwned(Key.of("/shop/owned"), Bytes.utf8("mine")));

        BackupSummary summary = backUp();

        assertThat(summary.entriesByRoot())
                .containsOnlyKeys("data", "semaphores", "flag", "~used", "eu")
                .containsEntry("eu", 2L);
        assertThat(summary.values()).isEqualTo(2);
        assertThat(summary.accessLists()).isZero();
        assertThat(summary.toString()).contains(summary.id());
    }

    @Test
    void summaryCountsTheFirstHundredRoots() throws Exception {
        export(
                0,
                Stream.concat(IntStream.rangeClosed(0, 100).mapToObj(i -> "/r" + i), Stream.of("/r0/child"))
                        .map(key -> item(key, 1, List.of())));

        assertThat(backUp().entriesByRoot()).hasSize(100).containsEntry("r0", 2L);
    }

    @Test
    void namespaceThatHasMovedStaysClosedAfterARestore() throws Exception {
        source.setGeneration("/shop/eu", Generation.State.MOVED, 0);

        restore();

        assertThat(doubts).containsOnlyKeys(Doubt.CLOSED_PART);
        isRefused(() -> target.client("app", "/shop/eu"), "has moved to elsewhere");
        restore();
        assertThat(doubts).containsOnlyKeys(Doubt.CLOSED_PART);
    }

    @Test
    void generationOfANewerReleaseIsRefused() throws Exception {
        source.put("/shop/eu/~generation", "quorate generation 2\n");
        isRefused(this::backUp, "a newer release has written /eu/~generation");

        source.put("/shop/eu/~generation", "damaged");
        assertThat(backUp().entriesByRoot()).containsEntry("eu", 2L);
    }

    @Test
    void tasksKeepTheirOrderAndRevisionsTheirTimes() throws Exception {
        source.setGeneration("/shop", Generation.State.ACTIVE, 1_000);
        source.setGeneration("/shop/other", Generation.State.ACTIVE, 9_000);
        Quorate old = source.client("app", "/shop");
        TaskQueue mails = TaskQueue.builder("mails").build(old);
        mails.put(Bytes.utf8("first"));
        TaskQueue.Task task = mails.view().waiting().get(0);
        old.configPublisher("prices").publish(ConfigUpdate.create().set("discount", "5"));
        Instant published = old.configPublisher("prices").history().get(0).publishedAt();

        restore();

        assertThat(target.entries("/shop/tasks").stream().flatMap(entry -> StoredTask.read(entry).stream()))
                .as("the order has the offset of the task's own namespace")
                .singleElement()
                .satisfies(stored -> assertThat(stored.order()).isBetween(1_000L, 1_100L));
        Quorate restored = target.client("app", "/shop");
        assertThat(TaskQueue.builder("mails")
                        .build(restored)
                        .view()
                        .waiting()
                        .get(0)
                        .id())
                .isEqualTo(task.id());
        assertThat(restored.configPublisher("prices").history().get(0).publishedAt())
                .isEqualTo(published.truncatedTo(ChronoUnit.MILLIS));
        assertThat(target.entries("/shop/tasks/mails/tasks"))
                .as("a stored task is written again")
                .anyMatch(entry -> entry.modRevision() > entry.createRevision());
        assertThat(target.entry(KEY).orElseThrow()).matches(entry -> entry.modRevision() == entry.createRevision());
    }

    @Test
    void restoreAsksForEachPartThatTheTargetCannotKeep() throws Exception {
        String ticket = source.stubbornTicket("/queue").name();
        export(
                2,
                Stream.of(
                        item("/guarded", 1, READ_ONLY),
                        item("/" + ticket, 1, List.of()),
                        item("/d".repeat(Key.MAX_DEPTH), 1, List.of()),
                        item("/large", Capabilities.DEFAULT_MAX_VALUE_BYTES + 1, List.of())));

        assertThat(restore().entries()).isOne();

        assertThat(losses)
                .satisfiesExactly(
                        loss -> assertThat(loss)
                                .startsWith("2 entries are left out")
                                .endsWith("/large"),
                        loss -> assertThat(loss).startsWith("3 nodes of other programs"),
                        loss -> assertThat(loss).startsWith("1 entries lose their access lists"));
        assertThat(target.data()).containsOnlyKeys("/shop/guarded");
    }

    private void restrictBy(BiFunction<Key, List<Export.Grant>, CompletableFuture<Void>> answer) {
        export(0, Stream.of(item("/locks", 0, READ_ONLY), item("/locks/a", 1, READ_ONLY), item("/open", 1, List.of())));
        target.support = session -> new BackupSupport() {
            @Override
            public boolean hasAccessLists() {
                return true;
            }

            @Override
            public CompletableFuture<Void> restrict(Key key, List<Export.Grant> accessList) {
                return key.name().startsWith("~trial") ? trial : answer.apply(key, accessList);
            }
        };
    }

    @Test
    void accessListsAreSetLastAndChildrenFirst() throws Exception {
        List<String> restricted = new ArrayList<>();
        restrictBy((key, accessList) -> {
            assertThat(accessList).isEqualTo(READ_ONLY);
            assertThat(target.data()).hasSize(2);
            restricted.add(key.toString());
            return completedFuture(null);
        });

        restore();

        assertThat(restricted).containsExactly("/locks/a", "/locks");
        assertThat(losses).isEmpty();
    }

    @Test
    void accessListThatTheTargetRefusesChangesNothing() {
        restrictBy((key, accessList) -> completedFuture(null));
        trial = CompletableFuture.failedFuture(new TransferRefusedException("unknown scheme"));
        target.put(KEY, "former");

        isRefused(this::restore, "unknown scheme");
        isRefused(this::move, "unknown scheme");

        assertThat(target.entries("/shop"))
                .extracting(entry -> entry.key().name())
                .containsOnly("shop", "data", "key");
        assertThat(source.entry("/shop/~generation")).isEmpty();
    }

    @Test
    void unfinishedFileThatCannotBeDeletedStopsNoBackup() throws Exception {
        Files.createDirectories(directory.resolve(".shop.backup.1.tmp/obstacle"));

        assertThat(backUp().values()).isOne();
    }

    @Test
    void targetStaysClosedWithoutItsAccessLists() {
        List<CompletableFuture<Void>> requests = new ArrayList<>();
        restrictBy((key, accessList) -> {
            requests.add(0, new CompletableFuture<>());
            return requests.get(0);
        });

        isRefused(this::restore, "setting an access list");

        assertThat(target.serves()).isFalse();
        assertThat(requests).hasSize(2).allMatch(CompletableFuture::isCancelled);
    }

    @Test
    void restoreFillsItsCommitsUpToTheLimits() throws Exception {
        export(0, IntStream.range(0, 253).mapToObj(i -> item("/k" + (1000 + i), i < 250 ? 1 : 90_000, List.of())));

        restore();

        Map<Long, Long> sizes = target.entries("/shop").stream()
                .filter(entry -> entry.key().name().startsWith("k"))
                .collect(Collectors.groupingBy(Entry::createRevision, TreeMap::new, Collectors.counting()));
        assertThat(sizes.values()).containsExactly(125L, 125L, 2L, 1L);
    }

    @Test
    void restoreKeepsSixteenCommitsInFlightInTheirOrder() throws Exception {
        // Each entry needs a commit of its own, because its key is smaller than that of the one before.
        export(0, IntStream.range(0, 20).mapToObj(i -> item("/data/k" + (99 - i), 1, List.of())));
        List<Key> sent = new ArrayList<>();
        target.failCommits(
                commit -> !commit.guards().isEmpty()
                        && sent.add(commit.ops().get(2).key())
                        && sent.size() == 1,
                new BackendUnavailableException("busy", null));

        restore();

        assertThat(sent.lastIndexOf(sent.get(0))).isEqualTo(16);
        assertThat(target.entries("/shop/data").stream()
                        .skip(1)
                        .map(Entry::createRevision)
                        .toList())
                .hasSize(20)
                .isSortedAccordingTo(Comparator.reverseOrder());
    }

    @Test
    void restoreGivesUpAfterTwentyRefusalsInARow() throws Exception {
        target.put(KEY, "former");
        AtomicInteger sent = new AtomicInteger();
        BackendUnavailableException busy = new BackendUnavailableException("busy", null);
        target.failCommits(commit -> !commit.guards().isEmpty() && sent.incrementAndGet() % 21 != 0, busy);
        restore();
        assertThat(Duration.ofNanos(time.ticker().nanos())).isGreaterThan(Duration.ofSeconds(20));

        sent.set(0);
        target.failCommits(commit -> !commit.guards().isEmpty() && sent.incrementAndGet() <= 21, busy);
        assertThatThrownBy(this::restore)
                .isInstanceOf(OutcomeUnknownException.class)
                .hasCause(busy);
    }

    @Test
    void restoreStopsAtOnceIfTheTargetIsFull() {
        AtomicInteger sent = new AtomicInteger();
        target.failCommits(
                commit -> !commit.guards().isEmpty() && sent.incrementAndGet() == 1,
                new BackendUnavailableException(BackendUnavailableException.Reason.STORAGE_FULL, "no room", null));

        isRefused(this::restore, "no room", "has its former entries again");
    }

    @Test
    void restoreAdaptsToTheWritesOfOtherPrograms() throws Exception {
        Stream.of("gone", "parent", "plain").forEach(name -> target.put("/shop/data/" + name, "former"));

        restore(at(Progress.Phase.DELETING, () -> {
            target.delete("/shop/data/gone");
            target.put("/shop/data/parent/child", "foreign");
            target.put(KEY, "foreign");
        }));

        assertThat(target.data()).isEqualTo(Map.of(KEY, "new", "/shop/data/parent/child", "foreign"));
    }

    @Test
    void fileThatChangesDuringARestoreIsRefused() throws Exception {
        backUp();
        byte[] other = Files.readAllBytes(file());
        source.put(KEY, "newer");
        backUp();
        byte[] checked = Files.readAllBytes(file());
        target.put(KEY, "former");

        assertThatThrownBy(() -> restore(afterClaim(() -> Files.write(file(), other))))
                .hasMessageContaining("changed during the restore");
        assertThat(target.serves()).isTrue();
        assertThat(target.data()).containsEntry(KEY, "former");

        Files.write(file(), checked);
        assertThatThrownBy(() -> restore(at(Progress.Phase.DELETING, () -> Files.write(file(), other))))
                .hasMessageContaining("changed during the restore");
        assertThat(target.serves()).isFalse();
    }

    @Test
    void backupTriesThreeTimesAfterALostConnection() throws Exception {
        AtomicInteger failures = new AtomicInteger(2);
        source.support = session -> exporting(() -> {
            if (failures.getAndDecrement() > 0) {
                throw new BackendUnavailableException("lost", null);
            }
            return new PagedExport(session, 1);
        });
        assertThat(backUp().values()).isOne();

        failures.set(3);
        isRefused(this::backUp, "lost");
    }

    @Test
    void commandsReportTheirPhases() throws Exception {
        backUp();
        assertThat(progress)
                .containsExactly(new Progress(Progress.Phase.READING, 2, 0), new Progress(Progress.Phase.SAVING, 0, 2));
        target.put(KEY, "former");

        RestoreResult result = restore();

        assertThat(progress)
                .endsWith(
                        new Progress(Progress.Phase.DELETING, 0, 2),
                        new Progress(Progress.Phase.RESTORING, 0, 2),
                        new Progress(Progress.Phase.RESTORING, 2, 2));
        Path saved = result.replaced().orElseThrow();
        assertThat(notices)
                .containsExactly(
                        "source: " + file() + ", a backup of /shop from " + NOW,
                        "the former entries of the target are saved in " + saved);
        assertThat(result.notes()).isEmpty();
        assertThat(progress).noneMatch(report -> report.phase() == Progress.Phase.WAITING_FOR_OLD_SESSIONS);
        assertThat(result.toString()).contains("entries=2");
        assertThat(time.await(target.client("app", "/shop").admin().auditLogAsync())
                        .get(0)
                        .replaced())
                .startsWith("the entries saved in ");
        assertThat(target.entries("/shop/~generation"))
                .as("no sequence entries remain")
                .hasSize(1);
    }

    @Test
    void commandsReportEachThousandthEntry() throws Exception {
        export(0, IntStream.rangeClosed(0, 1_000).mapToObj(i -> item("/k" + (1_000 + i), 1, List.of())));
        restore();

        restore();

        assertThat(progress)
                .filteredOn(report -> report.done() == 1_000)
                .extracting(Progress::phase)
                .containsExactly(Progress.Phase.SAVING, Progress.Phase.DELETING, Progress.Phase.RESTORING);
    }

    @Test
    void auditRecordsOfTheTargetAreNotOverwritten() throws Exception {
        source.put("/shop/~audit/record", "of the backup");
        target.put("/shop/~audit/record", "of the target");

        restore();

        assertThat(target.entry("/shop/~audit/record").orElseThrow().value()).isEqualTo(Bytes.utf8("of the target"));
    }

    @Gate
    @Test
    void fileIsForcedBeforeItsDirectory() throws Exception {
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            backUp();
            recording.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events).stream()
                        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                        .map(event -> String.valueOf(event.getString("path")))
                        .filter(path -> path.startsWith(directory.toString())))
                .satisfiesExactly(
                        path -> assertThat(path).contains(".shop.backup."),
                        path -> assertThat(path).isEqualTo(directory.toString()));
    }
}
