package io.quorate.embedded;

import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.spi.BackendView;
import io.quorate.spi.BackendView.Member;
import io.quorate.spi.BackendView.Role;
import io.quorate.spi.kit.ViewText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * All members of an ensemble in several processes, as one of them sees them at one moment.
 *
 * <p>Each member is connected to all others, and regularly sends them a report. A report has a row for its sender,
 * which says whether it votes at present. The leader's report also has the lag of each member that follows it. A view
 * is built for one query, and does not change.
 */
final class ClusterView {

    private static final String KIND = "embedded";

    private final MemberOptions config;
    private final MemberMonitor.Known known;
    private final Map<Integer, List<Member>> reports = new HashMap<>();
    private final Set<Integer> answering;

    /**
     * Creates the view.
     *
     * @param own the status of this member with all alerts
     * @param received the last report of each connected member
     * @param answering the members that this one reaches at a first start, before it has connections
     */
    ClusterView(
            MemberOptions config,
            MemberMonitor.Known known,
            MemberStatus own,
            Map<Integer, String> received,
            Set<Integer> answering) {
        this.answering = answering;
        this.config = config;
        this.known = known;
        received.forEach((id, text) ->
                reports.put(id, ViewText.parse(text).map(BackendView::members).orElse(List.of())));
        reports.put(config.id(), rowsOf(known, own));
    }

    /** Returns the report that a member sends. */
    static String report(MemberMonitor.Known known, MemberStatus own) {
        return String.join("\n", ViewText.format(new BackendView(KIND, serves(own.role()), rowsOf(known, own))));
    }

    /** In these rows, {@link Member#voter()} means something else than in a view; see {@link #reportsThatItVotes}. */
    private static List<Member> rowsOf(MemberMonitor.Known known, MemberStatus own) {
        Member self = own.view(OptionalLong.empty());
        OptionalLong lag = own.role() == Role.LEADER ? OptionalLong.of(0) : OptionalLong.empty();
        List<Member> rows = new ArrayList<>(List.of(row(self, lag, self.alert(), Optional.empty(), votes(own))));
        known.behind()
                .forEach((id, behind) -> rows.add(row(
                        Member.of(name(id), Role.FOLLOWER),
                        OptionalLong.of(behind),
                        Optional.empty(),
                        Optional.empty(),
                        false)));
        return rows;
    }

    private static Member row(
            Member base, OptionalLong behind, Optional<String> alert, Optional<String> address, boolean voter) {
        return new Member(
                base.name(),
                base.role(),
                base.epoch(),
                base.latency(),
                base.connections(),
                base.sessions(),
                behind,
                alert,
                address,
                voter);
    }

    private static String name(int id) {
        return "member-" + id;
    }

    private static boolean serves(Role role) {
        return role != Role.LOOKING && role != Role.UNREACHABLE;
    }

    /** Returns whether a member takes part in commits, provided that it is on the list of voters. */
    static boolean votes(MemberStatus status) {
        return serves(status.role()) && !status.alerts().containsKey(AlertKind.NO_VOTE);
    }

    static OptionalInt failuresTolerated(long voting, int voters) {
        return OptionalInt.of((int) Math.max(0, voting - (voters / 2 + 1)));
    }

    BackendView describe() {
        Set<Integer> ids = new TreeSet<>(known.members().members().keySet());
        ids.add(config.id());
        Set<Integer> voters = known.members().voters();
        boolean available = known.leader() != 0 && serves(known.status().role());
        long voting = voters.stream().filter(this::reportsThatItVotes).count();
        return new BackendView(
                KIND,
                available,
                ids.stream().map(id -> view(id, voters.contains(id))).toList(),
                Optional.of(config.cluster()),
                failuresTolerated(voting, voters.size()));
    }

    /**
     * Returns whether a member says that it {@linkplain #votes takes part in commits} now. Its report carries that in
     * the field {@code voter}. In the result of {@link #describe}, that field says whether the member is on the list of
     * voters, even if it is down.
     */
    private boolean reportsThatItVotes(int id) {
        Member report = stateOf(id);
        return serves(report.role()) && report.voter();
    }

    private Member view(int id, boolean isListedAsVoter) {
        Member state = stateOf(id);
        Optional<String> alert = state.alert();
        if (isListedAsVoter && !isReached(id)) {
            alert = Optional.of("member " + config.id() + " does not reach the voter " + id
                    + ": start it, or remove it if it will not return");
        }
        Optional<String> address = Optional.ofNullable(known.members().members().get(id))
                .map(MemberList.Entry::address)
                .filter(recorded -> !recorded.isEmpty())
                .or(() -> Optional.ofNullable(config.members().get(id)));
        OptionalLong behind = reported(known.leader(), id)
                .filter(row -> serves(state.role()))
                .map(Member::behind)
                .orElse(OptionalLong.empty());
        return row(state, behind, alert, address, isListedAsVoter);
    }

    private Member stateOf(int id) {
        return isReached(id)
                ? reported(id, id).orElse(Member.of(name(id), Role.LOOKING))
                : Member.of(name(id), Role.UNREACHABLE);
    }

    private Optional<Member> reported(int sender, int id) {
        return reports.getOrDefault(sender, List.of()).stream()
                .filter(row -> row.name().equals(name(id)))
                .findFirst();
    }

    private boolean isReached(int id) {
        return isConnected(id) || answering.contains(id);
    }

    private boolean isConnected(int id) {
        return id == config.id() || known.connected().contains(id);
    }

    /**
     * Returns whether this member would keep serving if the leader stopped now, as far as that depends on this member.
     * After a change of its address, a voter may reach the leader long before the others have learned of it.
     */
    boolean isSettled() {
        return votes(known.status())
                && !known.members().has(config.id(), MemberList.Part.JOINING)
                && stateOf(known.leader()).role() == Role.LEADER
                && known.members().voters().stream()
                        .allMatch(id ->
                                isConnected(id) || reported(known.leader(), id).isEmpty());
    }
}
