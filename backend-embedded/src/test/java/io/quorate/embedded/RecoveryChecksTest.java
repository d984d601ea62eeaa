package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.embedded.ClusterRecovery.Risk;
import io.quorate.embedded.internal.member.DirectoryDisks;
import io.quorate.embedded.internal.member.EnsembleDirectory;
import io.quorate.embedded.internal.member.StoredMember;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.spi.Generation;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The checks of a {@link ClusterRecovery}, its saved copy, and its first revision. No member runs. */
final class RecoveryChecksTest {

    private static final Instant WRITTEN = Instant.parse("2026-06-01T00:00:00Z");

    private final Path data;

    RecoveryChecksTest(@TempDir Path directory) {
        this.data = directory.resolve("data");
    }

    private EnsembleDirectory directory() throws IOException {
        UUID cluster = UUID.nameUUIDFromBytes(new byte[] {1});
        EnsembleDirectory directory = EnsembleDirectory.ofOneMember(new DirectoryDisks(data), 3, cluster, () -> true);
        directory.open();
        return directory;
    }

    private void write(Consumer<StoredMember> records) throws IOException {
        try (EnsembleDirectory directory = directory();
                StoredMember member = new StoredMember(directory, 2)) {
            directory.notePeers("shop", List.of());
            directory.noteIdentity(-42);
            records.accept(member.lead(1));
        }
    }

    /** Writes three records, of which the last one sets the offset of the clients' revisions. */
    private void writeOffset(long offset, Instant time) throws IOException {
        Bytes value = new Generation(Generation.State.ACTIVE, offset, 0, "", "").format();
        write(member -> member.create("/~generation", value, time.toEpochMilli()));
    }

    private long recoverAt(Instant now) {
        try (ClusterRecovery recovery = ClusterRecovery.open(data, () -> now)) {
            return recovery.complete();
        }
    }

    @Test
    void deletionCountsAsTheLastWrite() throws IOException {
        write(member ->
                member.create("/a", Bytes.EMPTY, 1).write(new NodeChange.Deleted("/a"), WRITTEN.toEpochMilli()));

        try (ClusterRecovery recovery = ClusterRecovery.open(data)) {
            assertThat(recovery.lastWrite()).contains(WRITTEN);
            assertThat(recovery.member()).isEqualTo(2);
            assertThat(recovery.otherMembers()).containsExactly(1, 3);
            assertThat(recovery.cluster()).contains("shop");
            recovery.check((risk, finding) -> false);
        }
    }

    @Test
    void tokensAheadOfTheClockRiseByTheTimeSinceTheLastWrite() throws IOException {
        long ahead = 2 * Generation.revisionAt(WRITTEN);
        writeOffset(ahead, WRITTEN);

        assertThat(recoverAt(WRITTEN.plusSeconds(60))).isEqualTo(ahead + 3 + 60_000_001);
        assertThat(recoverAt(WRITTEN.plusSeconds(61))).isEqualTo(ahead + 3 + 61_000_002);
        assertThat(data.resolve("aside-before-recovery-2")).isDirectoryNotContaining("glob:**/aside-*/aside-*");
    }

    @Test
    void clockMayBeSlightlyBehindTheLastWrite() throws IOException {
        writeOffset(0, WRITTEN);
        Instant tolerated = WRITTEN.minusSeconds(10);

        assertThatThrownBy(() -> recoverAt(tolerated.minusMillis(1))).hasMessageContaining("clock");
        assertThat(recoverAt(tolerated)).isEqualTo(Generation.revisionAt(tolerated) + 1);
    }

    @Test
    void clockThatWasNeverSetDoesNotUseUpTheTokens() throws IOException {
        writeOffset(0, Instant.ofEpochSecond(1));

        assertThatThrownBy(() -> recoverAt(Instant.ofEpochSecond(2))).hasMessageContaining("clock");
        assertThatThrownBy(() -> recoverAt(Instant.parse("2226-01-01T00:00:00Z")))
                .hasMessageContaining("clock");
        assertThat(recoverAt(WRITTEN)).isEqualTo(Generation.revisionAt(WRITTEN) + 4);
    }

    @Test
    void eachRiskNeedsItsOwnPermission() throws IOException {
        write(member -> {});
        try (EnsembleDirectory directory = directory()) {
            directory.noteOutdated();
        }

        try (ClusterRecovery recovery = ClusterRecovery.open(data, () -> WRITTEN)) {
            assertThatThrownBy(recovery::complete).hasMessageContaining("already recovered");
            assertThatThrownBy(recovery::complete)
                    .as("a repetition is no permission")
                    .hasMessageContaining("already recovered");
            assertThatThrownBy(() -> recovery.check((risk, finding) -> risk == Risk.OUTDATED_SOURCE))
                    .hasMessageContaining("has no entries");
            recovery.complete(Risk.EMPTY_SOURCE);
            assertThatThrownBy(recovery::complete).hasMessageContaining("is over");
        }
        directory().close();
    }

    @Test
    void missingIdentityNeedsItsOwnPermission() throws IOException {
        writeOffset(0, WRITTEN);
        Files.delete(data.resolve("identity"));
        Files.delete(data.resolve("peers"));

        try (ClusterRecovery recovery = ClusterRecovery.open(data, () -> WRITTEN)) {
            assertThatThrownBy(() -> recovery.complete(Risk.RUNNING_MEMBERS))
                    .hasMessageContainingAll("Copy that file from another member", "MISSING_IDENTITY");
            assertThat(data).isDirectoryNotContaining("glob:**/{aside-*,generation}");
            recovery.complete(Risk.MISSING_IDENTITY);
        }
    }

    @Test
    void damagedIdentityCountsAsMissing() throws IOException {
        writeOffset(0, WRITTEN);
        Files.writeString(data.resolve("identity"), "");

        assertThatThrownBy(() -> recoverAt(WRITTEN)).hasMessageContaining("MISSING_IDENTITY");
    }

    @Test
    void savedCopyHasTheStateBeforeTheRecovery() throws IOException {
        writeOffset(10, WRITTEN);
        Files.createDirectories(data.resolve("aside-before-recovery-unfinished/left"));
        List<Path> copies = new ArrayList<>();

        try (ClusterRecovery recovery = ClusterRecovery.open(data, () -> WRITTEN)) {
            recovery.complete((risk, finding) -> false, data, copies::add, "", "");
        }

        Path saved = data.resolve("aside-before-recovery-1");
        assertThat(copies).containsExactly(saved);
        assertThat(saved.resolve("lock")).doesNotExist();
        try (ClusterRecovery copy = ClusterRecovery.open(saved)) {
            assertThat(copy.revision()).isEqualTo(13);
            assertThat(copy.entries()).isOne();
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void recoveryChangesNothingIfTheCopyFails() throws IOException {
        writeOffset(0, WRITTEN);
        Files.createSymbolicLink(data.resolve("link"), data.resolve("missing"));

        assertThatThrownBy(() -> recoverAt(WRITTEN)).isInstanceOf(DataDirectoryException.class);

        assertThat(data).isDirectoryNotContaining("glob:**/{aside-*,generation}");
    }

    @Test
    void refusalNamesOnlyTheMembersThatListen() throws IOException {
        writeOffset(0, WRITTEN);
        try (ServerSocket running = new ServerSocket(0)) {
            String address = "127.0.0.1:" + running.getLocalPort();
            try (EnsembleDirectory directory = directory()) {
                directory.notePeers("shop", List.of("127.0.0.1:1", address));
            }

            assertThatThrownBy(() -> recoverAt(WRITTEN)).hasMessageContaining("listen at [" + address + "]");
        }
    }
}
