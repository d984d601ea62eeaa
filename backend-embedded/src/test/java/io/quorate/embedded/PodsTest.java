package io.quorate.embedded;

import static io.quorate.embedded.MemberTrio.LIMIT;
import static io.quorate.support.CertificateAuthority.MEMBER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.embedded.ClusterRecovery.Risk;
import io.quorate.embedded.internal.transport.security.PeerCertificate;
import io.quorate.spi.BackendView;
import io.quorate.spi.BackendView.Role;
import io.quorate.support.CertificateAuthority;
import io.quorate.support.CertificateAuthority.KeyFormat;
import io.quorate.support.FreePorts;
import io.quorate.support.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that all have the same settings. Each has a loopback address and a certificate of its own. */
@Timeout(240)
@EnabledOnOs(OS.LINUX)
@Full
final class PodsTest {

    private final Path directory;
    private final CertificateAuthority authority;
    private final MemberTrio pods;
    private final int port = FreePorts.find(1).get(0);
    private final Map<String, String> common = new HashMap<>();

    PodsTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        this.authority = new CertificateAuthority(directory.resolve("authority"));
        this.pods = new MemberTrio(directory, 0);
    }

    @AfterEach
    void stopAll() {
        pods.close();
    }

    private Map<String, String> settings(int id, String name) throws Exception {
        Map<String, String> settings = new HashMap<>(common);
        settings.put("QUORATE_MEMBER_ADDRESSES", "127.0.{ordinal}.1:" + port);
        settings.put("QUORATE_MEMBER_CLUSTER", "shop");
        settings.put("QUORATE_MEMBER_ORDINAL", Integer.toString(id - 1));
        settings.put("QUORATE_MEMBER_DIRECTORY", pods.directory(id).toString());
        settings.put(
                "QUORATE_MEMBER_TLS_DIRECTORY",
                authority.issue(name, MEMBER, 7, KeyFormat.SEC1).toString());
        settings.put("QUORATE_MEMBER_TLS_IDENTITY", name);
        settings.put("QUORATE_MEMBER_OBSERVER_TIMEOUT", "2s");
        return settings;
    }

    private void start(int... ids) throws Exception {
        for (int id : ids) {
            pods.start(MemberOptions.from(settings(id, "shop.example")));
        }
        await().atMost(LIMIT).untilAsserted(() -> assertThat(pods.members()).allMatch(EnsembleMember::isReady));
    }

    private void awaitViews(Consumer<BackendView> check) {
        await().atMost(LIMIT).untilAsserted(() -> pods.members().forEach(pod -> check.accept(pod.describe())));
    }

    private void awaitHealthy(int members, int failuresTolerated) {
        awaitViews(view -> {
            assertThat(view.members())
                    .hasSize(members)
                    .allMatch(row -> row.alert().isEmpty()
                            && row.behind().isPresent()
                            && row.address().isPresent());
            assertThat(view.failuresTolerated()).hasValue(failuresTolerated);
        });
    }

    private void awaitAlert(EnsembleMember member, String text) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(member.status().toString()).contains(text));
    }

    @Test
    void observersComeAndGoAndVotersStay() throws Exception {
        start(5, 3, 1, 4, 2);
        awaitHealthy(5, 1);
        assertThat(pods.member(5).status().role()).isNotIn(Role.LEADER, Role.FOLLOWER);

        pods.stop(3);
        pods.stop(4);
        pods.stop(5);
        awaitViews(view -> {
            assertThat(view.members()).hasSize(3);
            assertThat(view.members().get(2).alert()).get().asString().contains("does not reach the voter 3");
            assertThat(view.failuresTolerated()).hasValue(0);
        });

        start(3, 4);
        awaitHealthy(4, 1);
    }

    @Test
    void promotedObserverStaysWhileItIsAway() throws Exception {
        start(1, 2, 3, 4, 5);
        pods.member(1).addMember(4, "", LIMIT);

        // The removal of the observer shows that the timeout has passed for both.
        pods.stop(4);
        pods.stop(5);

        awaitViews(view -> assertThat(view.members())
                .extracting(BackendView.Member::name)
                .containsExactly("member-1", "member-2", "member-3", "member-4"));
    }

    @Test
    void removalLastsUntilAnOperatorAddsTheObserver() throws Exception {
        start(1, 2, 3, 4);
        pods.member(1).removeMember(4, LIMIT);
        awaitAlert(pods.member(4), "an operator has removed member 4");
        pods.stop(4);

        // The ban must survive in a snapshot, and reach the empty voters in one.
        awaitViews(view -> assertThat(view.members()).hasSize(3));
        recover(1);
        common.put("QUORATE_MEMBER_BOOTSTRAP", "false");
        start(1, 2, 3);
        awaitHealthy(3, 1);
        pods.stop(1);
        Files.move(pods.directory(4), directory.resolve("lost"));
        awaitAlert(pods.start(MemberOptions.from(settings(4, "shop.example"))), "an operator has removed member 4");
        assertThat(pods.member(2).describe().members()).hasSize(3);

        pods.member(2).addObserver(4, "", LIMIT);
        assertThat(pods.member(4).awaitServing(LIMIT)).isTrue();
    }

    @Test
    void observerCannotChangeTheMembers() throws Exception {
        start(1, 2, 3);
        MemberOptions options = MemberOptions.from(settings(4, "shop.example"));
        EnsembleMember observer = pods.start(options);
        awaitHealthy(4, 1);
        RemoteMember command = RemoteMember.of(options);

        assertThat(List.<ThrowingCallable>of(
                        () -> observer.addMember(4, "", LIMIT),
                        () -> observer.addObserver(5, "", LIMIT),
                        () -> observer.removeMember(pods.leader(), LIMIT),
                        () -> command.addMember(4, "", LIMIT),
                        // This command goes to a voter.
                        () -> command.removeMember(4, LIMIT)))
                .allSatisfy(change -> assertThatThrownBy(change).hasMessageContaining("member 4 is an observer"));
        awaitHealthy(4, 1);
    }

    @Test
    void removedVoterIsNotReadyAndAllShowTheAlerts() throws Exception {
        start(1, 2, 3);

        pods.member(1).removeMember(3, LIMIT);

        await().atMost(LIMIT).until(() -> !pods.member(3).isReady());
        awaitAlert(pods.member(3), "is not on the ensemble's list");
        pods.stop(3);
        awaitViews(view -> assertThat(view.members().get(1).alert())
                .get()
                .asString()
                .contains("the settings of member 2 name 3 voters"));
    }

    @Test
    void onlyTheCertificateOfAMemberMayJoin() throws Exception {
        common.put("QUORATE_MEMBER_VOTERS", "1");
        start(1);
        // A client calls from elsewhere with the members' name, and a server has another name.
        Map<String, String> elsewhere = settings(2, "shop.example");
        elsewhere.put("QUORATE_MEMBER_BIND", "127.0.0.1:0");
        EnsembleMember client = pods.start(MemberOptions.from(elsewhere));
        EnsembleMember server = pods.start(MemberOptions.from(settings(3, "other.example")));

        awaitAlert(client, "that member does not confirm it");
        awaitAlert(server, "refused by the other end, to which this member has a certificate that is not mapped");
        assertThat(pods.member(1).describe().members()).hasSize(1);
    }

    @Test
    void voterBeginsNoSecondClusterBesideAnObserver() throws Exception {
        common.put("QUORATE_MEMBER_VOTERS", "2");
        start(1, 2, 3);
        pods.stop(1);
        pods.stop(2);
        Files.move(pods.directory(1), directory.resolve("lost"));

        awaitAlert(pods.start(MemberOptions.from(settings(1, "shop.example"))), "does not begin a new cluster");
        await().atMost(LIMIT).until(() -> !pods.member(3).isReady());
    }

    /** Stops all members, recovers the directory of one, and moves the others away. */
    private void recover(int survivor) throws Exception {
        for (EnsembleMember member : pods.members()) {
            int id = member.status().id();
            pods.stop(id);
            if (id != survivor) {
                Files.move(pods.directory(id), directory.resolve("outdated-" + id));
            }
        }
        try (ClusterRecovery recovery = ClusterRecovery.open(pods.directory(survivor))) {
            // These clusters have no entries.
            recovery.complete(Risk.EMPTY_SOURCE);
        }
    }

    @Test
    void emptyVotersJoinARecoveredObserver() throws Exception {
        start(1, 2, 3, 9);
        recover(9);
        common.put("QUORATE_MEMBER_BOOTSTRAP", "false");

        start(1, 2, 3, 9);
        pods.member(1).removeMember(9, LIMIT);
        pods.member(1).addObserver(9, "", LIMIT);

        awaitHealthy(4, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void observerOfAFormerClusterDoesNoHarmAndSaysWhy(boolean wasRecovered) throws Exception {
        common.put("QUORATE_MEMBER_VOTERS", "1");
        if (wasRecovered) {
            start(1);
            recover(1);
        }
        start(1, 2);
        pods.stop(2);
        pods.stop(1);
        Files.move(pods.directory(1), directory.resolve("lost"));
        start(1);
        Quorate.open(pods.member(1).backend()).close();

        EnsembleMember stale = pods.start(MemberOptions.from(settings(2, "shop.example")));

        awaitAlert(stale, wasRecovered ? "former cluster" : "belongs to another cluster");
        assertThat(stale.isReady()).isFalse();
        assertThat(pods.member(1).isReady()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"shop-7.shop,true", "a.shop-7.shop,false", "shop,false", "shop-7.shop.other,false", "CN=a.shop,false"})
    void wildcardStandsForOneLabel(String identity, boolean fits) throws Exception {
        PeerCertificate wildcard = new PeerCertificate(
                "CN=pod",
                Set.of("*.shop"),
                KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic(),
                true);

        assertThat(wildcard.fits(identity)).isEqualTo(fits);
    }

    private Map<String, String> threeSettings() throws IOException, InterruptedException {
        return new HashMap<>(Map.of(
                "HOSTNAME",
                "shop-11",
                "QUORATE_MEMBER_ADDRESSES",
                "shop-{ordinal}.members:7400",
                "QUORATE_MEMBER_DIRECTORY",
                "/data",
                "QUORATE_MEMBER_TLS_DIRECTORY",
                authority.issue("*.members", MEMBER, 7, KeyFormat.SEC1).toString()));
    }

    @Test
    void threeSettingsAndTheHostNameSuffice() throws Exception {
        MemberOptions options = MemberOptions.from(threeSettings());

        assertThat(options.cluster()).isEqualTo("shop");
        assertThat(options.members()).containsOnlyKeys(1, 2, 3, 12).containsEntry(12, "shop-11.members:7400");
        assertThat(options.bootstrap()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "QUORATE_MEMBER_ADDRESSES,shop-0.members:7400",
        "QUORATE_MEMBER_ADDRESSES,shop-{ordinal}.members",
        "QUORATE_MEMBER_ADDRESSES,other-{ordinal}.members:7400",
        "QUORATE_MEMBER_DIRECTORY,''",
        "QUORATE_MEMBER_TLS_DIRECTORY,/nowhere",
        "QUORATE_MEMBER_VOTER,3",
        "QUORATE_MEMBER_VOTERS,9",
        "QUORATE_MEMBER_ID,2",
        "quorate.member.observer-timeout,0s",
        "quorate.member.electionTimeout,soon"
    })
    void wrongSettingIsRefusedByItsName(String name, String value) throws Exception {
        Map<String, String> settings = threeSettings();
        settings.put(name, value);

        assertThatThrownBy(() -> MemberOptions.from(settings)).hasMessageContaining(name);
    }
}
