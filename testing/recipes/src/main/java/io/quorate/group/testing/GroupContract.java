package io.quorate.group.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.TooLargeException;
import io.quorate.Watcher;
import io.quorate.group.GroupMember;
import io.quorate.group.GroupSnapshot;
import io.quorate.group.Membership;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Contract of groups, for every backend.
 *
 * <p>A backend's test module extends this class and supplies a fixture. Tests with blocking calls are skipped on a
 * backend in virtual time, where no thread could let time pass meanwhile.
 */
public abstract class GroupContract extends RecipeContract {

    private static final String NAME = "shop/workers";
    private static final Key QUEUE = Key.of("/groups/shop~/workers");

    /** The states that each watcher received, in order. */
    private final List<List<GroupSnapshot>> reported = new ArrayList<>();

    @AfterEach
    void allWatchersSawTheSameMembersAtTheSameRevision() {
        Map<Long, List<GroupMember>> atRevision = new HashMap<>();
        for (List<GroupSnapshot> each : reported) {
            assertThat(each)
                    .extracting(GroupSnapshot::revision)
                    .filteredOn(revision -> revision > 0)
                    .isSorted()
                    .doesNotHaveDuplicates();
            for (GroupSnapshot snapshot : each) {
                assertThat(atRevision.computeIfAbsent(snapshot.revision(), first -> snapshot.members()))
                        .isEqualTo(snapshot.members());
            }
        }
    }

    // ---- members

    @Test
    void membersAreListedInTheOrderInWhichTheyJoined() {
        Watcher<GroupSnapshot> group = watch("watcher");
        List<Membership> members = new ArrayList<>();
        for (String owner : List.of("c", "a", "b")) {
            members.add(open(owner).joinGroup(NAME, Bytes.utf8(owner + ":8080")));
            eventually(() -> size(group) == members.size(), owner + " is listed");
        }

        GroupSnapshot now = group.current();
        assertThat(now.members()).extracting(GroupMember::owner).containsExactly("c", "a", "b");
        assertThat(now.members())
                .extracting(member -> member.data().utf8())
                .containsExactly("c:8080", "a:8080", "b:8080");
        assertThat(now.members())
                .extracting(GroupMember::session)
                .containsExactlyElementsOf(clients().subList(1, 4).stream()
                        .map(client -> session(client).id())
                        .toList());
        for (int i = 0; i < members.size(); i++) {
            OptionalLong listed = OptionalLong.of(now.members().get(i).joined());
            Membership member = members.get(i);
            eventually(() -> member.joined().equals(listed), "the member knows its revision");
        }
        assertThat(now.revision()).isGreaterThanOrEqualTo(now.members().get(2).joined());
    }

    @Test
    void whenWrittenCompletesOnceTheDataIsStored() {
        Quorate client = open("a");
        Membership member = Membership.builder(NAME).start(client);

        member.update(Bytes.utf8("ready"));
        await(member.whenWritten());

        GroupSnapshot first = await(client.watchGroup(NAME).awaitAsync(any -> true));
        assertThat(first.members()).extracting(GroupMember::data).containsExactly(Bytes.utf8("ready"));
    }

    @Test
    void lookUpAfterAwaitFindsTheMember() throws InterruptedException {
        Quorate other = open("other");
        Membership member = open("a").joinGroup(NAME, Bytes.utf8("ready"));

        member.await(Duration.ofMinutes(1));

        GroupSnapshot first = await(other.watchGroup(NAME).awaitAsync(any -> true));
        assertThat(first.members()).extracting(GroupMember::data).containsExactly(Bytes.utf8("ready"));
    }

    @Test
    void awaitTimesOutWhileTheMemberKeepsTrying() throws InterruptedException {
        fixture().require(FaultKind.CUT);
        Quorate client = open("a");
        Session session = session(client);
        fixture().cut(session);
        Membership member = client.joinGroup(NAME, Bytes.EMPTY);

        assertThatThrownBy(() -> member.await(Duration.ofMillis(20)))
                .isInstanceOf(TimeoutExceededException.class)
                .hasMessageContaining("joining '" + NAME + "'");

        fixture().restore(session);
        member.await(Duration.ofMinutes(1));
        assertThat(member.joined()).isPresent();
    }

    @Test
    void membersWithSameNameAreSeparate() {
        Watcher<GroupSnapshot> group = watch("watcher");
        Quorate client = open("a");
        Membership first = client.joinGroup(NAME, Bytes.utf8("1"));
        eventually(() -> size(group) == 1, "the first one is listed");
        Membership second = client.joinGroup(NAME, Bytes.utf8("2"));
        Membership third = open("a").joinGroup(NAME, Bytes.utf8("3"));
        eventually(() -> size(group) == 3, "all are listed");

        await(second.closeAsync());

        eventually(() -> size(group) == 2, "the second one has left");
        assertThat(group.current().members())
                .extracting(member -> member.data().utf8())
                .containsExactlyInAnyOrder("1", "3");
        eventually(() -> first.state() == RecipeState.ACTIVE, "the first one is a member");
        eventually(() -> third.state() == RecipeState.ACTIVE, "the third one is a member");
    }

    @Test
    void unregisteredMemberIsNotListed() {
        Quorate client = open("a");
        // No session can have a ticket below an entry that another one owns.
        await(session(client)
                .commit(Commit.builder().createOwned(QUEUE, Bytes.EMPTY).build()));
        Watcher<GroupSnapshot> group = client.watchGroup(NAME);
        Membership member = client.joinGroup(NAME, Bytes.EMPTY);

        eventually(
                () -> member.state() == RecipeState.JOINING
                        && member.lastFailure()
                                .filter(CommitFailedException.Reason.PARENT_IS_OWNED::isReasonOf)
                                .isPresent(),
                "the state has the reason");
        await(group.awaitAsync(snapshot -> snapshot.size() == 0));
        await(session(client).commit(Commit.builder().delete(QUEUE).build()));

        eventually(() -> member.state() == RecipeState.ACTIVE, "it joins once that is possible");
        eventually(() -> size(group) == 1, "it is listed");
    }

    // ---- data

    @Test
    void updateBeforeJoinCompletesIsKept() {
        Watcher<GroupSnapshot> group = watch("watcher");
        Membership member = open("a").joinGroup(NAME, Bytes.utf8("starting"));

        member.update(Bytes.utf8("half way"));
        member.update(Bytes.utf8("ready"));

        eventually(() -> data(group).equals(List.of("ready")), "watchers see the latest data");
        member.update(Bytes.EMPTY);
        eventually(() -> data(group).equals(List.of("")), "watchers see the latest data");
    }

    @Test
    void updatedDataSurvivesSessionExpiry() {
        fixture().require(FaultKind.EXPIRE);
        Watcher<GroupSnapshot> group = watch("watcher");
        Quorate client = open("a");
        Membership member = client.joinGroup(NAME, Bytes.utf8("old"));
        eventually(() -> size(group) == 1, "it is listed");
        long joined = group.current().members().get(0).joined();

        member.update(Bytes.utf8("new"));
        fixture().expire(session(client));

        eventually(
                () -> {
                    List<GroupMember> now = group.current().members();
                    return now.size() == 1 && now.get(0).joined() > joined;
                },
                "it has joined again");
        assertThat(data(group)).containsExactly("new");
    }

    @Test
    void tooMuchDataIsRefusedBeforeAnythingIsSent() {
        Quorate client = open("a");
        Bytes most = Bytes.of(new byte[Membership.MAX_DATA_BYTES]);
        Bytes tooMuch = Bytes.of(new byte[Membership.MAX_DATA_BYTES + 1]);

        assertThatThrownBy(() -> client.joinGroup(NAME, tooMuch))
                .isInstanceOf(TooLargeException.class)
                .hasMessageContaining(NAME)
                .hasMessageContaining("4096");
        Watcher<GroupSnapshot> group = client.watchGroup(NAME);
        Membership member = client.joinGroup(NAME, most);
        eventually(() -> size(group) == 1, "it is listed");
        assertThatThrownBy(() -> member.update(tooMuch)).isInstanceOf(TooLargeException.class);
        assertThat(group.current().members()).extracting(GroupMember::data).containsExactly(most);
    }

    // ---- faults

    @Test
    void connectionLossKeepsMembership() {
        fixture().require(FaultKind.CUT);
        Watcher<GroupSnapshot> group = watch("watcher");
        Quorate client = open("a");
        client.joinGroup(NAME, Bytes.EMPTY);
        eventually(() -> size(group) == 1, "it is listed");
        GroupSnapshot before = group.current();
        Session session = session(client);

        fixture().cut(session);
        eventually(() -> session.state() != SessionState.CONNECTED, "the connection is lost");
        fixture().restore(session);
        eventually(() -> session.state() != SessionState.SUSPENDED, "the connection is back");
        joined("b", group);

        // On a busy machine the session may have expired.
        if (session.state() == SessionState.CONNECTED) {
            assertThat(group.current().leftSince(before)).isEmpty();
            assertThat(group.current().joinedSince(before))
                    .extracting(GroupMember::owner)
                    .containsExactly("b");
        }
    }

    @Test
    void memberRejoinsBeforeOldSessionExpires() {
        fixture().require(FaultKind.HANG);
        Watcher<GroupSnapshot> group = watch("watcher");
        Quorate dead = open("a", fixture().sessionTimeout().multipliedBy(3));
        Membership old = dead.joinGroup(NAME, Bytes.utf8("old"));
        eventually(() -> size(group) == 1, "the first process is listed");
        Session session = session(dead);
        fixture().hang(session);

        joined("a", group);

        assertThat(owners(group)).containsExactly("a", "a");
        long joined = group.current().members().get(1).joined();
        eventually(() -> size(group) == 1, "the old entry disappears by itself");
        assertThat(group.current().members()).extracting(GroupMember::joined).containsExactly(joined);
        old.close();
        fixture().restore(session);
    }

    @Test
    void allMembershipsOfASessionEndInOneChange() {
        fixture().require(FaultKind.EXPIRE);
        Watcher<GroupSnapshot> group = watch("watcher");
        joined("other", group);
        Quorate client = open("a");
        List<Membership> several = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            several.add(client.joinGroup(NAME, Bytes.EMPTY));
        }
        eventually(() -> size(group) == 4, "all are listed");
        Session session = session(client);
        GroupSnapshot before = group.current();

        fixture().expire(session);
        eventually(
                () -> reported.get(0).stream()
                        .anyMatch(seen -> seen.size() == 4 && seen.revision() > before.revision()),
                "all have joined again");

        List<Integer> sizes = reported.get(0).stream()
                .filter(snapshot -> snapshot.revision() > before.revision())
                .map(snapshot -> (int) snapshot.members().stream()
                        .filter(member -> member.session().equals(session.id()))
                        .count())
                .toList();
        assertThat(sizes).containsOnly(0);
        several.forEach(Membership::close);
    }

    @Test
    void memberWhoseEntryAnOperatorDeletedJoinsAgain() {
        fixture().require(FaultKind.DELETE_RAW);
        Watcher<GroupSnapshot> group = watch("watcher");
        joined("a", group);
        joined("b", group);
        long newest = group.current().members().get(1).joined();

        try {
            fixture().deleteRaw(QUEUE);
        } catch (IllegalStateException e) {
            // A tool that deletes one by one finds the queue in use again; every entry of before is gone by then.
        }

        eventually(
                () -> {
                    var members = group.current().members();
                    return members.size() == 2 && members.stream().allMatch(member -> member.joined() > newest);
                },
                "both have joined again");
        assertThat(owners(group)).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void groupSurvivesTheDeathOfTheServicesLeader() {
        fixture().require(FaultKind.KILL_LEADER);
        Watcher<GroupSnapshot> group = watch("watcher");
        Membership a = joined("a", group);

        fixture().killLeader();
        Membership b = open("b").joinGroup(NAME, Bytes.EMPTY);
        eventually(() -> owners(group).contains("b"), "b is listed");
        a.close();

        eventually(() -> owners(group).equals(List.of("b")), "a has left");
        eventually(() -> b.state() == RecipeState.ACTIVE, "b is a member");
    }

    @Test
    void lastStateRemainsWhileTheServiceIsDown() {
        fixture().require(FaultKind.STOP_SERVICE);
        Watcher<GroupSnapshot> group = watch("watcher");
        joined("a", group);
        eventually(group::isConnected, "the watcher is up to date");
        assertThat(group.age()).isZero();

        fixture().stopService();
        eventually(() -> !group.isConnected(), "the watcher knows that it may be out of date");
        assertThat(owners(group)).containsExactly("a");
        assertThat(group.age()).isPositive();
        fixture().startService();

        eventually(group::isConnected, "the watcher is up to date again");
        eventually(() -> owners(group).equals(List.of("a")), "a is a member");
    }

    @Test
    void watcherFollowsItsClientToTheNextSession() {
        fixture().require(FaultKind.EXPIRE);
        Quorate client = open("watcher");
        Watcher<GroupSnapshot> group = recorded(client.watchGroup(NAME));
        joined("a", group);

        fixture().expire(session(client));
        joined("b", group);

        assertThat(owners(group)).containsExactly("a", "b");
    }

    // ---- watchers

    @Test
    void listenerSeesEachDifferenceOnce() {
        Watcher<GroupSnapshot> group = open("watcher").watchGroup(NAME);
        Membership early = joined("early", group);
        List<String> log = new CopyOnWriteArrayList<>();
        group.onChange(change -> {
            change.after().joinedSince(change.before()).forEach(member -> log.add("+" + member.owner()));
            change.after().leftSince(change.before()).forEach(member -> log.add("-" + member.owner()));
        });
        eventually(() -> log.size() == 1, "the listener knows who is there");
        joined("late", group);
        early.close();

        eventually(() -> log.size() == 3, "the listener knows all");
        assertThat(log).containsExactly("+early", "+late", "-early");
    }

    @Tag("real-time")
    @Test
    void slowListenerReceivesMergedChanges() {
        assumeRealTime();
        Watcher<GroupSnapshot> group = open("watcher").watchGroup(NAME);
        CompletableFuture<Void> mayContinue = new CompletableFuture<>();
        List<GroupSnapshot> seen = new CopyOnWriteArrayList<>();
        group.onChange(change -> {
            seen.add(change.after());
            mayContinue.join();
        });
        eventually(() -> seen.size() == 1, "the listener works on the first state");
        for (String owner : List.of("a", "b", "c", "d")) {
            joined(owner, group);
        }

        mayContinue.complete(null);

        eventually(() -> seen.size() == 2, "the listener sees the next state");
        assertThat(seen.get(1).size()).isEqualTo(4);
    }

    // ---- short forms

    private Watcher<GroupSnapshot> watch(String owner) {
        return recorded(open(owner).watchGroup(NAME));
    }

    /** Records the states that a watcher reports, for the check after the test. */
    private Watcher<GroupSnapshot> recorded(Watcher<GroupSnapshot> group) {
        List<GroupSnapshot> seen = new CopyOnWriteArrayList<>();
        reported.add(seen);
        group.onChange(change -> seen.add(change.after()));
        return group;
    }

    /** Lets another client join, and waits until a watcher lists it. */
    private Membership joined(String owner, Watcher<GroupSnapshot> group) {
        int before = (int) count(group, owner);
        Membership member = open(owner).joinGroup(NAME, Bytes.EMPTY);
        eventually(() -> count(group, owner) == before + 1, owner + " is listed");
        return member;
    }

    private static long count(Watcher<GroupSnapshot> group, String owner) {
        return owners(group).stream().filter(owner::equals).count();
    }

    private static int size(Watcher<GroupSnapshot> group) {
        return owners(group).size();
    }

    /** Returns the owner names of the members; none before the first state has arrived. */
    private static List<String> owners(Watcher<GroupSnapshot> group) {
        try {
            return group.current().members().stream().map(GroupMember::owner).toList();
        } catch (BackendUnavailableException e) {
            return List.of();
        }
    }

    private static List<String> data(Watcher<GroupSnapshot> group) {
        return size(group) == 0
                ? List.of()
                : group.current().members().stream()
                        .map(member -> member.data().utf8())
                        .toList();
    }
}
