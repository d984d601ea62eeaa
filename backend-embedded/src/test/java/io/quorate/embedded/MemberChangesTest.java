package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.support.Gate;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The members of an ensemble change while clients use it. */
@Gate
@Execution(ExecutionMode.CONCURRENT)
class MemberChangesTest {

    private static final Key KEY = Key.of("/kept");

    @TempDir
    Path directory;

    /** Starts a member that knows the first {@code known} addresses. */
    private static EnsembleMember start(MemberTrio trio, int id, int known, boolean bootstrap) {
        Map<Integer, String> addresses = new TreeMap<>();
        for (int each = 1; each <= known; each++) {
            addresses.put(each, trio.address(each));
        }
        return trio.start(trio.config(id).toBuilder()
                .members(addresses)
                .bootstrap(bootstrap)
                .build());
    }

    private static void put(EnsembleMember member, Key key) {
        try (Session session = open(member)) {
            assertThat(session.commit(Commit.builder()
                                    .create(key, Bytes.utf8("x"))
                                    .build())
                            .join()
                            .revision())
                    .isPositive();
        }
    }

    private static boolean has(EnsembleMember member, Key key) {
        try (Session session = open(member)) {
            return session.get(key, Read.LATEST).join().isPresent();
        }
    }

    private static Session open(EnsembleMember member) {
        return member.backend().open(SessionOptions.builder("test").build()).join();
    }

    private static int leader(MemberTrio trio) {
        await().atMost(MemberTrio.LIMIT)
                .until(() -> trio.members().stream()
                        .anyMatch(member -> member.status().role() == BackendView.Role.LEADER));
        return trio.leader();
    }

    @Test
    void ensembleGrowsFromOneMemberToThreeAndShrinksAgain() throws Exception {
        try (MemberTrio trio = new MemberTrio(directory, 3)) {
            EnsembleMember first = start(trio, 1, 1, true);
            assertThat(first.awaitServing(MemberTrio.LIMIT)).isTrue();
            put(first, KEY);
            for (int id = 2; id <= 3; id++) {
                EnsembleMember added = start(trio, id, id, false);
                first.addMember(id, trio.address(id), MemberTrio.LIMIT);
                assertThat(added.awaitServing(MemberTrio.LIMIT)).isTrue();
                assertThat(has(added, KEY)).isTrue();
            }
            assertThat(first.describe().members()).hasSize(3);
            // The first member has no copy that the others lack, so it may go.
            trio.stop(1);
            put(trio.member(2), Key.of("/without-the-first"));
            // Its configuration may still name one member only, because the log knows the others. It may also be
            // brought up to date.
            for (int known : new int[] {1, 3}) {
                trio.stop(start(trio, 1, known, false).status().id());
            }
            first = start(trio, 1, 3, false);
            assertThat(first.awaitServing(MemberTrio.LIMIT)).isTrue();
            assertThat(has(first, Key.of("/without-the-first"))).isTrue();
            int leader = leader(trio);
            EnsembleMember other = trio.member(leader == 1 ? 2 : 1);
            other.removeMember(leader, MemberTrio.LIMIT);
            trio.stop(leader);
            put(other, Key.of("/with-two"));
        }
    }

    @Test
    void ensembleInOneProcessGrowsAndShrinks() throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.durable(directory, 1).start();
                Backend backend = ensemble.backend();
                Session session =
                        backend.open(SessionOptions.builder("test").build()).join()) {
            assertThat(ensemble.addMember(MemberTrio.LIMIT)).isEqualTo(2);
            assertThat(ensemble.addMember(MemberTrio.LIMIT)).isEqualTo(3);
            ensemble.stop(1);
            long written = session.commit(
                            Commit.builder().create(KEY, Bytes.utf8("x")).build())
                    .join()
                    .revision();
            assertThat(written).isPositive();
            ensemble.start(1);
            await().atMost(MemberTrio.LIMIT)
                    .until(() -> ensemble.status().stream().allMatch(member -> member.applied() >= written));
            int leader = ensemble.leader().orElseThrow();
            ensemble.removeMember(leader, MemberTrio.LIMIT);
            assertThatThrownBy(() -> ensemble.removeMember(leader, MemberTrio.LIMIT))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("there is no member " + leader);
            assertThat(ensemble.addMember(MemberTrio.LIMIT)).isEqualTo(leader);
        }
        try (EmbeddedEnsemble again = EmbeddedEnsemble.durable(directory, 3).start();
                Backend backend = again.backend();
                Session session =
                        backend.open(SessionOptions.builder("test").build()).join()) {
            assertThat(session.get(KEY, Read.LATEST).join()).isPresent();
            again.removeMember(1, MemberTrio.LIMIT);
        }
        // The largest id counts, not the number of members.
        try (EmbeddedEnsemble holed = EmbeddedEnsemble.durable(directory, 3).start()) {
            assertThat(holed.leader()).isPresent();
        }
    }

    @Test
    void memberThatIsRefusedDoesNotRun() {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(7).start()) {
            assertThatThrownBy(() -> ensemble.addMember(MemberTrio.LIMIT))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("at most 7 members");
            assertThat(ensemble.status()).hasSize(7);
        }
    }

    /** Without a quorum a change waits, perhaps for hours. By then no member expects it any more. */
    @Test
    void interruptedCallerDoesNotAskForTheChangeAnyMore() {
        CompletableFuture<Void> change = new CompletableFuture<>();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> EnsembleChanges.await(change, MemberTrio.LIMIT, () -> "overdue"))
                .isInstanceOf(InterruptedException.class);
        assertThat(change).isCancelled();
    }

    /** Its id may leave a hole, so that members that vote can still be added. */
    @Test
    void observerServesSessionsAndIsNotNeeded() throws Exception {
        try (MemberTrio trio = new MemberTrio(directory, 2)) {
            EnsembleMember first = start(trio, 1, 1, true);
            assertThat(first.awaitServing(MemberTrio.LIMIT)).isTrue();
            put(first, KEY);
            RemoteMember remote = RemoteMember.of(first(trio));
            remote.addObserver(9, trio.address(2), MemberTrio.LIMIT);
            EnsembleMember observer = trio.start(trio.config(1).toBuilder()
                    .id(9)
                    .members(Map.of(1, trio.address(1), 9, trio.address(2)))
                    .directory(trio.directory(9))
                    .build());
            assertThat(observer.awaitServing(MemberTrio.LIMIT)).isTrue();
            put(observer, Key.of("/by-the-observer"));
            assertThatThrownBy(() -> observer.addMember(9, "", MemberTrio.LIMIT))
                    .hasMessageContaining("member 9 is an observer");
            trio.stop(9);
            put(first, Key.of("/without-the-observer"));
            assertThatThrownBy(() -> remote.removeMember(5, MemberTrio.LIMIT))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("there is no member 5");
            remote.removeMember(9, MemberTrio.LIMIT);
            assertThat(first.describe().members()).hasSize(1);
        }
    }

    private static MemberOptions first(MemberTrio trio) {
        return trio.config(1).toBuilder().members(Map.of(1, trio.address(1))).build();
    }

    /** Member 3 knows neither that there is a member 4 nor where it is. */
    @Test
    void memberThatWasAwayFindsALeaderThatItDoesNotKnow() throws Exception {
        try (MemberTrio trio = new MemberTrio(directory, 4)) {
            for (int id = 1; id <= 3; id++) {
                start(trio, id, 3, true);
            }
            trio.awaitVoting();
            trio.stop(3);
            EnsembleMember added = start(trio, 4, 4, false);
            trio.member(1).addMember(4, trio.address(4), MemberTrio.LIMIT);
            int leader = leader(trio);
            added.removeMember(leader, MemberTrio.LIMIT);
            trio.stop(leader);
            assertThat(start(trio, 3, 3, false).awaitServing(MemberTrio.LIMIT)).isTrue();
        }
    }

    /** The others may not have the new member in their configurations. */
    @Test
    void nameInTheCertificateOfANewMemberIsPassedOn() {
        Path file = directory.resolve("unused.pem");
        MemberOptions config = MemberOptions.builder(
                        "c",
                        1,
                        Map.of(1, "a:1", 2, "b:1"),
                        directory,
                        new MemberSecurity.MutualTls(file, file, file, Map.of(1, "CN=first", 2, "CN=second")))
                .build();
        PeerTrust trust = new PeerTrust(config, new SecureRandom(), () -> 0);
        assertThat(trust.identityOf(2, PeerAddress.parse("b:2"), recorded("", "")))
                .isEqualTo("CN=second");
        assertThat(trust.identityOf(3, PeerAddress.parse("shop_member_3:1"), recorded("", "")))
                .as("a name as Docker Compose makes them")
                .isEqualTo("shop_member_3");
        assertThat(trust.identityOf(3, PeerAddress.parse("c:1"), recorded("", "")))
                .isEqualTo("c");
        assertThat(trust.identityOf(3, PeerAddress.parse("d:1"), recorded("c:1", "c")))
                .isEqualTo("d");
        // A host name must not replace a subject, which is stricter.
        assertThat(trust.identityOf(3, PeerAddress.parse("d:1"), recorded("c:1", "CN=third")))
                .isEqualTo("CN=third");
    }

    private static MemberList.Entry recorded(String address, String identity) {
        return new MemberList.Entry(MemberList.Part.VOTER, address, identity);
    }

    @Test
    void impossibleChangesAreRefusedWithAReason() throws Exception {
        try (MemberTrio trio = new MemberTrio(directory, 5)) {
            for (int id = 1; id <= 3; id++) {
                start(trio, id, 3, true);
            }
            trio.awaitVoting();
            EnsembleMember first = trio.member(1);
            assertThatThrownBy(() -> first.removeMember(5, MemberTrio.LIMIT))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("there is no member 5; the members are [1, 2, 3]");
            assertThatThrownBy(() -> first.removeMember(1, MemberTrio.LIMIT))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("another member");
            assertThatThrownBy(() -> first.addMember(64, trio.address(4), MemberTrio.LIMIT))
                    .isInstanceOf(IllegalArgumentException.class);
            // Member 4 does not run, so this change cannot end, and no other one may begin.
            var joining = first.addMemberAsync(4, trio.address(4));
            await().atMost(MemberTrio.LIMIT)
                    .until(() -> first.describe().members().size() == 4);
            assertThatThrownBy(() -> first.addMember(5, trio.address(5), MemberTrio.LIMIT))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("member 4 is still joining");
            trio.member(2).removeMember(4, MemberTrio.LIMIT);
            // The first request does not add the member again.
            assertThat(joining)
                    .failsWithin(MemberTrio.LIMIT)
                    .withThrowableThat()
                    .withMessageContaining("member 4 was removed");
            // Two of three members run. Without one of them, there would be one of two.
            trio.stop(3);
            int leader = leader(trio);
            assertThatThrownBy(() -> trio.member(leader).removeMember(3 - leader, MemberTrio.LIMIT))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("would stop the ensemble");
            trio.member(leader).removeMember(3, Duration.ofMinutes(1));
        }
    }
}
