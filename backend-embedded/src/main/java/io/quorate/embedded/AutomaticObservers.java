package io.quorate.embedded;

import io.quorate.embedded.internal.member.Lifecycle;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.transport.tcp.TcpNetwork;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/**
 * Adds and removes observers (members without a vote) automatically if all members share a
 * {@link MemberAddressPattern}, as the pods of a StatefulSet do. The ids 1 to {@code pattern.voters()} are the voters.
 * A member with a larger id asks to be added for as long as it does not serve. The leader removes an observer that
 * stays away. Neither can change the quorum. The leader refuses a member that an operator has removed.
 *
 * <p>The member's loop calls {@code tick}, which makes one check per election timeout. Asking blocks, so a network
 * thread runs {@link #askVoters}, and reports through the atomic and the volatile field.
 */
final class AutomaticObservers {

    private static final Logger log = EscapingLogger.of(EnsembleMember.class);

    /** After so many accepted requests without serving, the member raises an alert. */
    private static final int CHECKS_UNTIL_ALERT = 10;

    /** Sends this member's requests to the voters. */
    interface Voters {

        /** Returns the reason of a refusal, or an empty string. */
        String askToJoin(int voter) throws IOException;
    }

    private final int self;
    private final MemberAddressPattern pattern;
    private final long timeoutChecks;

    /** At the leader, the number of checks for which each observer has been away. */
    private final Map<Integer, Long> absences = new HashMap<>();

    private long ticks;

    /** How many requests in a row a voter has accepted since this member last served. */
    private final AtomicInteger acceptedInVain = new AtomicInteger();

    private volatile Optional<String> refusal = Optional.empty();

    AutomaticObservers(MemberOptions config, MemberAddressPattern pattern) {
        this.self = config.id();
        this.pattern = pattern;
        this.timeoutChecks = pattern.observerTimeout().dividedBy(config.electionTimeout());
    }

    /** Returns why no voter has accepted the last request of this member. */
    Optional<String> refusal() {
        return refusal;
    }

    /** Returns an alert if the voters have a leader and list this member, which still does not serve. */
    Optional<String> alert() {
        return acceptedInVain.get() < CHECKS_UNTIL_ALERT
                ? Optional.empty()
                : Optional.of("member " + self
                        + " is on the list of members, but does not follow the leader yet. If its directory is from a"
                        + " former cluster with this name, move that away. Otherwise look at the leader's log");
    }

    void tick(Member member, TcpNetwork network) {
        tick(
                member,
                () -> network.sendCommands(calls ->
                        askVoters(voter -> calls.ask(voter, MemberCommands.JOIN, MemberCommands.JOIN_TIMEOUT))));
    }

    /** Handles a tick. The request must not block, and lets another thread {@link #askVoters}. */
    void tick(Member member, Runnable joinRequest) {
        if (member.isServing()) {
            acceptedInVain.set(0);
        }
        if (member.lifecycle() != Lifecycle.RUNNING || ticks++ % MemberHost.TICKS_PER_ELECTION != 0) {
            return;
        }
        if (member.isServing() && member.leader() == self) {
            removeAbsent(member);
        } else {
            absences.clear();
        }
        if (self > pattern.voters() && !member.isServing()) {
            try {
                joinRequest.run();
            } catch (IllegalStateException e) {
                refusal = Optional.of(String.valueOf(e.getMessage()));
            }
        }
    }

    void askVoters(Voters voters) {
        List<String> reasons = new ArrayList<>();
        for (int voter = 1; voter <= pattern.voters(); voter++) {
            try {
                String answer = voters.askToJoin(voter);
                if (answer.isEmpty()) {
                    acceptedInVain.incrementAndGet();
                    refusal = Optional.empty();
                    return;
                }
                reasons.add("member " + voter + ": " + answer);
            } catch (IOException e) {
                reasons.add("member " + voter + ": " + e.getMessage());
            }
        }
        acceptedInVain.set(0);
        refusal = Optional.of(String.join("; ", reasons));
    }

    private void removeAbsent(Member leader) {
        MemberList members = leader.members();
        Set<Integer> connected = leader.connected();
        List<Integer> absent = members.members().keySet().stream()
                .filter(id ->
                        id > pattern.voters() && members.has(id, MemberList.Part.OBSERVER) && !connected.contains(id))
                .toList();
        absences.keySet().retainAll(absent);
        absent.forEach(id -> absences.merge(id, 1L, Long::sum));
        // The members change one at a time. If the observer stays, the next check asks again.
        absent.stream()
                .filter(id -> absences.getOrDefault(id, 0L) > timeoutChecks)
                .findFirst()
                .ifPresent(id -> {
                    log.debug(
                            "member {} removes observer {}, which has been away for {}",
                            self,
                            id,
                            Durations.format(pattern.observerTimeout()));
                    leader.requireServing()
                            .changeMembers(
                                    new MemberChange(MemberChange.Kind.REMOVE, id, "", ""),
                                    reason -> log.debug("member {} keeps observer {} for now: {}", self, id, reason));
                });
    }
}
