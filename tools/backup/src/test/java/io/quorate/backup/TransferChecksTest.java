package io.quorate.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.spi.Generation;
import io.quorate.spi.OpenSession;
import io.quorate.spi.testing.VirtualTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The doubts and questions with which a command protects a place that looks wrong. */
final class TransferChecksTest extends TwoSites {

    @Test
    void plainMoveAsksNothing() throws Exception {
        source.put("/shop/~used", "");
        Backups backups = Backups.of(source.client("operator", "/shop").admin());

        RestoreResult result = backups.move(
                target.backend(),
                "new",
                options()
                        .replace(false)
                        .saveDirectory(directory.resolve("missing"))
                        .build());

        assertThat(doubts).isEmpty();
        assertThat(losses).isEmpty();
        assertThat(notices).containsExactly("target: new, namespace /shop");
        assertThat(result.entries()).isEqualTo(2);
    }

    // ---- the source

    @ParameterizedTest
    @CsvSource({"/flag,false", "/eu/flag,false", "/eu/locks/free,true", "/eu/quorate,true", "/~commands/a,true"})
    void entryWithoutAValueIsDataUnlessTheLibraryLeftIt(String key, boolean isEmpty) throws Exception {
        source = new Site(time, "other");
        source.put("/shop" + key, "");

        restore();

        assertThat(doubts.containsKey(Doubt.EMPTY_SOURCE)).isEqualTo(isEmpty);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/shop"})
    void incompleteRestoreIsNoSource(String closed) {
        source.setGeneration(closed, Generation.State.RESTORING, 0);

        isRefused(this::backUp, "is not complete");
        isRefused(this::move, "is not complete");
    }

    @Test
    void untouchedTargetCanBeSavedButNotMoved() throws Exception {
        target.put(KEY, "former");
        target.setGeneration("/shop", Generation.State.MOVED, 0);
        isKilled(() -> restore(afterClaim(TwoSites::kill)));
        assertThat(doubts.get(Doubt.MOVED_TARGET)).startsWith("the target has moved to elsewhere");

        assertThat(target.backups()
                        .backup(directory.resolve("closed"), options().build())
                        .values())
                .isOne();

        assertThat(doubts).containsOnlyKeys(Doubt.OUTDATED_SOURCE);
        isRefused(() -> target.backups().move(source.backend(), "old", options().build()), "is not complete");
    }

    @Test
    void halfRestoredTargetCannotBeSaved() {
        isKilled(() -> restore(at(Progress.Phase.RESTORING, TwoSites::kill)));

        isRefused(() -> target.backups().backup(file(), options().build()), "is not complete");
    }

    @Test
    void backupIsRefusedIfARestoreBeginsMeanwhile() {
        isRefused(
                () -> backUp(
                        at(Progress.Phase.READING, () -> source.setGeneration("/shop", Generation.State.RESTORING, 0))),
                "began during the backup");

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void sourceWithinOrAroundMovedDataIsOutdated() throws Exception {
        source.setGeneration("/shop", Generation.State.MOVED, 0);

        source.backups("/")
                .backup(file(), options().allow(Doubt.OUTDATED_SOURCE).build());

        assertThat(notices).singleElement().asString().startsWith("allowed as outdated-source: ");
        isRefused(
                () -> source.backups("/shop/data")
                        .move(target.backend(), "new", options().build()),
                "has moved");
    }

    @Test
    void unusedSourceBesideOthersRaisesADoubt() throws Exception {
        source.backups("/a").move(target.backend(), "new", options().build());
        assertThat(doubts).containsOnlyKeys(Doubt.EMPTY_SOURCE);

        Quorate idle = source.client("idle", "/shop");
        source.backups("/b").move(target.backend(), "new", options().build());
        assertThat(doubts.get(Doubt.OTHER_CLIENTS)).contains("has the clients idle.");
        assertThat(losses).singleElement().asString().endsWith("may use other namespaces: idle");

        time.await(idle.closeAsync());
        source.put("/shop/~used", "");
        source.backups("/c").move(target.backend(), "new", options().build());
        assertThat(doubts.get(Doubt.OTHER_CLIENTS)).contains("this backend has /shop");
    }

    @ParameterizedTest
    @CsvSource({"5,c4", "7,c4 and 2 more"})
    void moveNamesFiveOfTheClientsThatItStops(int clients, String end) throws Exception {
        source.client("unrelated", "/billing");
        for (int i = 0; i < clients; i++) {
            source.client("c" + i, "/shop").lock("lock" + i).acquire();
        }

        move();

        assertThat(losses).singleElement().asString().endsWith("Connected are c0, c1, c2, c3, " + end);
    }

    // ---- the target

    @Test
    void clientOfTheTargetCountsEvenWithTheCallersSessionId() throws Exception {
        Quorate operator = source.client("operator", "/shop");
        SessionId id = time.await(operator.context().session()).id();
        OpenSession idle = new OpenSession(id, Optional.empty(), Optional.empty(), List.of());
        target.interceptor = (backend, method, arguments, call) ->
                method.equals("sessions") ? completedFuture(List.of(idle)) : call.get();

        isRefused(
                () -> Backups.of(operator.admin()).move(target.backend(), "new", BackupOptions.defaults()),
                "shared-backend");

        assertThat(source.entry("/shop/~generation")).isEmpty();
    }

    @Test
    void entriesRevealClientsThatTheBackendDoesNotList() throws Exception {
        target.client("holder", "/shop").lock("orders").acquire();
        target.client("nameless", "/shop")
                .commit(Commit.builder().createOwned(Key.of("/mine"), null).build());

        source.backups().move(target.withPath("/"), "new", options().build());

        assertThat(doubts).containsOnlyKeys(Doubt.LIVE_TARGET);
        assertThat(doubts.get(Doubt.LIVE_TARGET)).contains("holder, session 0x");
    }

    @Test
    void targetIsCheckedAgainAfterAQuestion() throws Exception {
        target.put(KEY, "former");

        restore(options()
                .confirmation(loss -> target.client("late", "/shop").context().openSession() != null));

        assertThat(doubts).containsOnlyKeys(Doubt.SHARED_BACKEND);
    }

    @Test
    void refusalOfTheTargetWritesNothing() {
        target.put(KEY, "former");
        Path missing = directory.resolve("missing");

        isRefused(() -> restore(options().replace(false)), "is not empty");
        isRefused(() -> restore(options().confirmation(loss -> false)), "not confirmed");
        isRefused(() -> restore(options().saveDirectory(missing)), "cannot be saved in");
        isRefused(() -> move(options().saveDirectory(missing)), "cannot be saved in");
        isRefused(() -> source.backups().move(source.backend(), "old", options().build()), "the target is the source");
        isRefused(() -> source.backups().move("embedded:?members=3", options().build()), "only in memory");
        isRefused(() -> source.backups().move("member:1.properties", options().build()), "would start that member");

        assertThat(List.of(source, target))
                .allMatch(site -> site.entry("/shop/~generation").isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"false,is not empty", "true,not confirmed"})
    void lastWriteOfAHolderIsNotDeletedUnasked(boolean replaces, String reason) {
        Key ticket = target.stubbornTicket("/shop/locks/orders");

        isRefused(
                () -> restore(at(Progress.Phase.WAITING_FOR_HOLDERS, () -> {
                            target.put(KEY, "late");
                            target.delete(ticket.toString());
                        })
                        .replace(replaces)
                        .confirmation(loss -> false)),
                reason);

        assertThat(target.data()).isEqualTo(Map.of(KEY, "late"));
    }

    @ParameterizedTest
    @CsvSource({"/,is moving to", "/shop,is the source of a move"})
    void sourceOfAMoveIsNoTarget(String moving, String reason) {
        target.setGeneration(moving, Generation.State.MOVING, 0);

        isRefused(this::restore, reason);
    }

    @ParameterizedTest
    @CsvSource({
        "/jobs/state/a,/jobs/state/b,true",
        "/jobs/state/a/x,/jobs/state/a/y,false",
        "/config/a,/config/b,true",
        "/config/a/x,/config/a/y,false"
    })
    void targetWithoutACommonNameHasOtherData(String own, String other, boolean isForeign) throws Exception {
        source.put("/shop" + own, "1");
        target.put("/shop" + other, "1");

        restore();

        assertThat(doubts.containsKey(Doubt.OTHER_DATA)).isEqualTo(isForeign);
    }

    @Test
    void onlyTheMovedDataReturnsWithoutADoubt() throws Exception {
        move();
        target.backups().move(source.backend(), "old", options().build());
        assertThat(doubts).isEmpty();

        source = new Site(time, "unrelated");
        fillSource();
        move();
        assertThat(doubts).containsOnlyKeys(Doubt.MOVED_TARGET);
    }

    // ---- namespaces and the paths of URIs

    @Test
    void restoreIntoAnotherNamespaceRaisesADoubt() throws Exception {
        backUp();

        Backups.of(target.client("operator", "/shop", target.withPath("/eu")).admin())
                .restore(file(), options().build());

        assertThat(doubts).containsOnlyKeys(Doubt.OTHER_NAMESPACE);
        assertThat(doubts.get(Doubt.OTHER_NAMESPACE)).contains("the target is /eu/shop");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void moveDropsAPathOnlyIfAllClientsHaveItInTheirUri(boolean hasOtherClient) throws Exception {
        source.client("by path", "/", source.withPath("/shop"));
        if (hasOtherClient) {
            source.client("by namespace", "/shop").lock("orders").acquire();
        }

        Backups.of(source.client("operator", "/", source.withPath("/shop")).admin())
                .move(target.backend(), "new", options().build());

        assertThat(doubts.containsKey(Doubt.OTHER_NAMESPACE)).isEqualTo(hasOtherClient);
    }

    @Test
    void moveByNamespaceFindsClientsWithThatPath() throws Exception {
        SessionId id = time.await(source.client("by path", "/", source.withPath("/shop"))
                        .context()
                        .session())
                .id();

        Backups.of(source.client("operator", "/shop", source.withPath("/")).admin())
                .move(target.backend(), "new", options().build());

        assertThat(doubts.get(Doubt.OTHER_NAMESPACE)).contains("clients have /shop in their URI");
        assertThat(losses).singleElement().asString().endsWith("Connected are session " + id);
    }

    @Test
    void moveIntoAPartOfItsSourceIsRefused() {
        isRefused(
                () -> source.backups()
                        .move(source.withPath("/shop/part"), "part", options().build()),
                "lies within");

        assertThat(source.serves()).isTrue();
    }

    // ---- the file

    @Test
    void backupKeepsTheFileThatItReplaces() throws Exception {
        Path previous = Path.of(file() + ".previous");
        Files.createFile(file());
        backUp();
        assertThat(losses).isEmpty();

        BackupSummary second = backUp();
        assertThat(losses).containsExactly(file() + " is replaced");
        backUp();

        assertThat(losses).containsExactly(file() + " is replaced, and so is " + previous);
        assertThat(notices).containsExactly("the former content of the file is saved in " + previous);
        assertThat(Backups.check(previous)).isEqualTo(second);
    }

    @Test
    void backupOfOtherDataRaisesADoubtAndKeepsEachFile() throws Exception {
        Files.writeString(file(), "select 1");
        assertThat(doubtOfBackup("/shop", "/data", 100)).contains("is not a backup");
        assertThat(doubtOfBackup("/shop", "/data", 100)).isNull();
        assertThat(doubtOfBackup("/shop", "/data", 0)).contains("has a later revision");
        assertThat(doubtOfBackup("/shop", "/bills", 0)).contains("such as /data");
        assertThat(doubtOfBackup("/bank", "/bills", 0)).contains("of the namespace /shop");

        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files.map(path -> path.getFileName().toString()))
                    .filteredOn(name -> name.startsWith("replaced-"))
                    .hasSize(4)
                    .anyMatch(name -> name.endsWith("-4.backup"));
        }
    }

    private @Nullable String doubtOfBackup(String namespace, String key, long offset) throws Exception {
        Site site = new Site(new VirtualTime(1), "any");
        site.put(namespace + key, "1");
        site.setGeneration(namespace, Generation.State.ACTIVE, offset);
        site.backups(namespace).backup(file(), options().build());
        return doubts.get(Doubt.OTHER_DATA);
    }
}
