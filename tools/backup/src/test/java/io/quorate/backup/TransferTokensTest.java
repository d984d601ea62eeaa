package io.quorate.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThatCode;

import io.quorate.AuditRecord;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.spi.BackupSupport;
import io.quorate.spi.Generation;
import io.quorate.spi.OpenSession;
import io.quorate.support.Gate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens rise, and leases end in time, across backends whose revisions are unrelated. */
@Gate
final class TransferTokensTest extends TwoSites {

    private static final long LEAP = 1L << 40;
    private static final InstantSource LATER = InstantSource.fixed(NOW.plusSeconds(100));
    private static final long COMMITS_UNTIL_LATER = 100_000_000;

    private static BackupSupport leaping() {
        return new BackupSupport() {
            @Override
            public long leapAfter(long revision, Instant now) {
                return revision > 0 ? LEAP : 0;
            }
        };
    }

    @ParameterizedTest
    @CsvSource({"/,/shop", "/shop,/shop", "/shop/eu,/shop/eu"})
    void moveContinuesAboveEachOffsetOfItsSource(String ahead, String used) throws Exception {
        source.setGeneration(ahead, Generation.State.ACTIVE, FAR);
        AtomicLong last = new AtomicLong();

        // These tokens are from after the trial backup, and leave no entry.
        RestoreResult result =
                move(at(Progress.Phase.SAVING, () -> IntStream.range(0, 8).forEach(i -> last.set(source.token(used)))));

        assertThat(result.revision()).isBetween(last.get(), last.get() + 100);
        assertThat(target.token(used)).isGreaterThan(result.revision());
    }

    @ParameterizedTest
    @CsvSource({"/,/shop", "/shop,/shop", "/shop/eu,/shop/eu"})
    void moveContinuesAboveEachOffsetOfItsTarget(String ahead, String used) throws Exception {
        target.setGeneration(ahead, Generation.State.ACTIVE, FAR);
        long last = target.token(used);

        assertThat(move().revision()).isBetween(last, last + 100);
        assertThat(target.token(used)).isGreaterThan(last);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/shop", "/shop/nested"})
    void jumpOfYearsNeedsAConfirmation(String namespace) throws Exception {
        long forged = Generation.revisionAt(NOW.plus(Duration.ofDays(30 * 365)));
        source.put(
                namespace + Generation.KEY,
                new Generation(Generation.State.ACTIVE, forged, forged, "x", "")
                        .format()
                        .utf8());
        backUp();

        isRefused(() -> restore(options().confirmation(loss -> false)), "years ahead of the clock");

        assertThat(target.data()).isEmpty();
    }

    @Test
    void revisionOfABackupCoversTheTokensOfReleasedLocks() throws Exception {
        source.put("/shop/locks/orders", "");
        long token = source.token("/shop");

        assertThat(backUp().revision()).isGreaterThanOrEqualTo(token);
    }

    @Test
    void restoreAllowsForLeapsAndCommitsSinceTheBackup() throws Exception {
        source.setGeneration("/shop", Generation.State.ACTIVE, FAR);
        source.support = session -> leaping();
        long revision = backUp().revision();
        target.put("/unrelated", "raises the revision");

        assertThat(restore(options().clock(LATER)).revision()).isEqualTo(revision + LEAP + COMMITS_UNTIL_LATER);
    }

    @Test
    void secondRestoreAllowsForLeapsAndCommitsOfTheFirst() throws Exception {
        target.support = session -> leaping();
        long first = restore().revision();
        target = new Site(time, "third");

        assertThat(restore(options().clock(LATER)).revision()).isEqualTo(first + LEAP + COMMITS_UNTIL_LATER);
    }

    @Test
    void noteIsWrittenBeforeTheTargetOpens() throws Exception {
        target.failCommits(sets(Generation.State.ACTIVE), new InternalError("killed"));
        isKilled(() -> restore(options().tokensAbove(FAR)));
        target = new Site(time, "third");

        assertThat(restore().revision()).isEqualTo(FAR);
    }

    @Test
    void damagedNoteIsRefusedAndAMissingOneIsReported() throws Exception {
        Path note = Files.writeString(directory.resolve(".quorate-restored"), "12");
        assertThatThrownBy(this::restore).hasMessageContaining(note + " is damaged");
        Files.delete(note);

        assertThat(restore(afterClaim(() -> Files.createDirectories(note.resolve("obstacle"))))
                        .notes())
                .singleElement()
                .asString()
                .contains("could not be written");
    }

    private Path plantNote(Path note) throws Exception {
        backUp();
        target.put(KEY, "former");
        return Files.writeString(note, FAR + " " + NOW.toEpochMilli() + "\n");
    }

    private void isRefusedBeforeAnySession(String reason) {
        target.interceptor = (backend, method, arguments, call) -> {
            assertThat(method).isNotEqualTo("open");
            return call.get();
        };
        isRefused(this::restore, ".quorate-restored " + reason);
    }

    @Test
    void noteOfAnotherUserIsRefused() throws Exception {
        Path note = plantNote(directory.resolve(".quorate-restored"));
        assumeThatCode(() -> Files.setAttribute(note, "unix:uid", 12_345))
                .as("only root can give a file away")
                .doesNotThrowAnyException();

        isRefusedBeforeAnySession("belongs to");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void noteThatEachUserCanChangeIsRefused() throws Exception {
        Path note = plantNote(directory.resolve(".quorate-restored"));
        Files.setPosixFilePermissions(note, PosixFilePermissions.fromString("rw-rw-rw-"));

        isRefusedBeforeAnySession("can be changed by each user");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void noteThatIsALinkIsRefused() throws Exception {
        Files.createSymbolicLink(directory.resolve(".quorate-restored"), plantNote(directory.resolve("other")));

        isRefusedBeforeAnySession("is a link");
    }

    @Test
    void tokensMustLeaveRoomForIds() throws Exception {
        assertThat(restore(options().tokensAbove(0).tokensAbove(Generation.MAX_START))
                        .revision())
                .isEqualTo(Generation.MAX_START);

        isRefused(this::restore, "no room for ids");
        assertThatIllegalArgumentException().isThrownBy(() -> options().tokensAbove(Generation.MAX_START + 1));
    }

    @Test
    void cancellationGivesBothPlacesTheirOffsetsBack() throws Exception {
        source.setGeneration("/shop", Generation.State.ACTIVE, FAR);
        target.setGeneration("/shop", Generation.State.ACTIVE, 1_000);
        List<Generation> before = List.of(source.generation(), target.generation());
        isKilled(() -> move(at(Progress.Phase.RESTORING, TwoSites::kill)));
        isKilled(() -> move(at(Progress.Phase.RESTORING, TwoSites::kill)));

        assertThat(cancelMove()).isTrue();

        assertThat(List.of(source.generation(), target.generation())).isEqualTo(before);
        assertThat(source.entries("/shop/~generation")).hasSize(1);
    }

    @Test
    void savedEntriesHaveTheRevisionOfTheFormerGeneration() throws Exception {
        target.put(KEY, "former");
        target.setGeneration("/shop", Generation.State.ACTIVE, 1_000);

        assertThat(Backups.check(restore().replaced().orElseThrow()).revision()).isBetween(1_000L, 1_100L);
    }

    @Test
    void restoreWaitsForTheLongestTimeoutOfTheLostClients() throws Exception {
        OpenSession slow =
                new OpenSession(new SessionId(77), Optional.empty(), Optional.of(Duration.ofSeconds(70)), List.of());
        source.interceptor = (backend, method, arguments, call) ->
                method.equals("sessions") ? completedFuture(List.of(slow)) : call.get();
        time.advance(Duration.ofSeconds(100));

        restore(options().clientsStopped(false));
        assertThat(Duration.ofNanos(time.ticker().nanos()).toSeconds()).isBetween(170L, 171L);

        restore(options()
                .clientsStopped(false)
                .longestSessionTimeout(Duration.ofDays(1))
                .longestSessionTimeout(Duration.ofSeconds(5)));
        assertThat(Duration.ofNanos(time.ticker().nanos()).toSeconds()).isBetween(175L, 176L);
    }

    @Test
    void holderThatStaysEndsAMoveAfterTwoTimeouts() {
        Key first = source.stubbornTicket("/shop/locks/a");
        source.stubbornTicket("/shop/locks/b");
        time.advance(Duration.ofSeconds(10));

        isRefused(
                () -> move(at(Progress.Phase.WAITING_FOR_HOLDERS, () -> source.delete(first.toString()))
                        .longestSessionTimeout(Duration.ofSeconds(1))),
                "/locks/b",
                "after 2 s");

        assertThat(Duration.ofNanos(time.ticker().nanos()).toSeconds()).isEqualTo(12);
        assertThat(source.serves()).isTrue();
        assertThat(time.await(source.client("app", "/shop").admin().auditLogAsync()))
                .extracting(AuditRecord::action)
                .containsExactly("move cancel", "move begin");
    }

    @Test
    void holderThatStaysEndsARestoreEvenIfClientsAreStopped() {
        target.stubbornTicket("/shop/locks/a");

        isRefused(() -> restore(options().longestSessionTimeout(Duration.ofSeconds(1))), "still has the ticket");

        assertThat(progress)
                .filteredOn(report -> report.phase() == Progress.Phase.WAITING_FOR_HOLDERS)
                .hasSizeBetween(1, 21);
    }

    @Test
    void moveWaitsForAHolderFromAfterItsTrialBackup() {
        isRefused(
                () -> move(at(Progress.Phase.SAVING, () -> source.stubbornTicket("/shop/locks/a"))
                        .longestSessionTimeout(Duration.ZERO)),
                "still has the ticket");
    }
}
