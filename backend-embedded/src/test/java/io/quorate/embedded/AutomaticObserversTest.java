package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.member.SteppedEnsemble;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.embedded.internal.zab.MemberList;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Observers come and go in virtual time. Member 3 leads, and the settings name one voter. */
final class AutomaticObserversTest {

    private static final int TIMEOUT_CHECKS = 3;

    private final SteppedEnsemble ensemble = new SteppedEnsemble(3).start();
    private final Member leader = ensemble.member(3);
    private final Map<Integer, AutomaticObservers> observers = new TreeMap<>();
    private int requests;

    private static AutomaticObservers create(int id, int voters) {
        MemberOptions options = MemberOptions.builder(
                        "shop",
                        id,
                        Map.of(1, "127.0.0.1:1", 2, "127.0.0.1:2", 3, "127.0.0.1:3"),
                        Path.of("unused"),
                        MemberTrio.key(1))
                .build();
        return new AutomaticObservers(
                options,
                new MemberAddressPattern(
                        "m-{ordinal}:1",
                        voters,
                        Optional.empty(),
                        options.electionTimeout().multipliedBy(TIMEOUT_CHECKS)));
    }

    private void checks(int id, int count) {
        for (int i = 0; i < count * MemberHost.TICKS_PER_ELECTION; i++) {
            observers.computeIfAbsent(id, self -> create(self, 1)).tick(ensemble.member(id), () -> requests++);
            ensemble.tick();
        }
    }

    private void makeObserver(int id) {
        ensemble.change(3, MemberChange.Kind.REMOVE, id);
        ensemble.change(3, MemberChange.Kind.OBSERVE, id);
        ensemble.until(ensemble.member(id)::isServing);
    }

    @Test
    void leaderRemovesAbsentObserversOneAtATime() {
        ensemble.change(3, MemberChange.Kind.JOIN, 4);
        ensemble.change(3, MemberChange.Kind.JOIN, 5);
        checks(2, 2 * TIMEOUT_CHECKS);
        checks(3, TIMEOUT_CHECKS);
        assertThat(leader.members().members()).hasSize(5);

        checks(3, 2);

        assertThat(leader.members()).as("without a ban").isEqualTo(MemberList.of(List.of(1, 2, 3)));
        assertThat(requests).isZero();
    }

    @Test
    void absenceCountsAgainAfterAReturn() {
        makeObserver(2);
        for (int i = 0; i < 2; i++) {
            ensemble.stop(2);
            ensemble.tick();
            checks(3, TIMEOUT_CHECKS);
            ensemble.start(2);
            ensemble.until(ensemble.member(2)::isServing);
            checks(3, TIMEOUT_CHECKS + 1);
        }
        assertThat(leader.members().members()).containsKey(2);
    }

    @Test
    void absenceCountsAgainAfterAnElection() {
        ensemble.change(3, MemberChange.Kind.JOIN, 4);
        checks(3, TIMEOUT_CHECKS);
        ensemble.stop(1);
        ensemble.stop(2);
        ensemble.until(() -> !leader.isServing());
        checks(3, 1);
        ensemble.start(1);
        ensemble.until(leader::takesWrites);

        checks(3, TIMEOUT_CHECKS);

        assertThat(leader.members().members()).containsKey(4);
    }

    @ParameterizedTest
    @EnumSource
    void absentMemberThatAnOperatorChoseStays(MemberList.Part part) {
        switch (part) {
            case VOTER -> ensemble.stop(2);
            case JOINING -> ensemble.change(3, MemberChange.Kind.ADD, 4);
            case OBSERVER -> {
                // The settings name it as a voter, so it would not ask to be added again.
                makeObserver(1);
                ensemble.stop(1);
            }
        }
        MemberList before = leader.members();

        checks(3, 2 * TIMEOUT_CHECKS);

        assertThat(leader.members()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 3"})
    void onlyAMemberBeyondTheVotersAsksInEachCheck(int id, int expected) {
        ensemble.change(3, MemberChange.Kind.REMOVE, id);
        checks(id, 3);
        ensemble.member(id).halt("test");
        checks(id, 1);

        assertThat(requests).isEqualTo(expected);
    }

    @Test
    void refusalNamesEachVoterUntilOneAccepts() {
        AutomaticObservers third = create(3, 2);
        third.askVoters(voter -> {
            if (voter == 1) {
                throw new IOException("no route");
            }
            return "it has no leader";
        });
        assertThat(third.refusal()).contains("member 1: no route; member 2: it has no leader");

        third.askVoters(voter -> voter == 2 ? "" : "no");

        assertThat(third.refusal()).isEmpty();
    }

    @Test
    void acceptedMemberThatDoesNotServeRaisesAnAlert() {
        AutomaticObservers third = create(3, 2);
        for (Runnable end :
                List.<Runnable>of(() -> third.askVoters(voter -> "no"), () -> third.tick(leader, () -> {}))) {
            for (int i = 0; i < 10; i++) {
                assertThat(third.alert()).isEmpty();
                third.askVoters(voter -> "");
            }
            assertThat(third.alert()).get().asString().contains("former cluster");
            end.run();
        }
        assertThat(third.alert()).isEmpty();
    }
}
