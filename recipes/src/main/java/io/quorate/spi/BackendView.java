package io.quorate.spi;

import io.quorate.ForAuthors;
import io.quorate.internal.Printable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The state of a backend a moment ago, for health checks and display.
 *
 * @param kind what serves the interface, for people: {@code postgresql}, {@code zookeeper}, {@code embedded}
 * @param available whether a write would probably succeed
 * @param members the members of the ensemble that are known, in a stable order
 * @param cluster the name of the cluster, if it has one
 * @param failuresTolerated how many more voters may fail before the quorum is lost, if known; 0 without a quorum
 */
@ForAuthors
public record BackendView(
        String kind, boolean available, List<Member> members, Optional<String> cluster, OptionalInt failuresTolerated) {

    /** The role of a member in its ensemble. */
    public enum Role {
        /** Orders the writes of an ensemble. In a database, a primary that has standbys. */
        LEADER,
        /** Votes and follows a leader. In a database, a standby. */
        FOLLOWER,
        /** Follows a leader without a vote. */
        OBSERVER,
        /** Serves alone, without an ensemble or standbys. */
        STANDALONE,
        /** Reachable, but without a leader at the moment. */
        LOOKING,
        /** Did not answer. */
        UNREACHABLE
    }

    /**
     * One member of the ensemble.
     *
     * @param name address or id, unique in the view
     * @param role its role
     * @param epoch the epoch that it follows, if known
     * @param latency its average time to answer a request, if known
     * @param connections how many clients are connected to it, if known
     * @param sessions how many sessions it knows, if known
     * @param behind how many transactions of the leader it has not applied, or not confirmed, if known
     * @param alert the problems that need an operator, if any
     * @param address where other members reach it, if that is known and is not its name
     * @param voter whether it counts towards the size of the quorum
     */
    public record Member(
            String name,
            Role role,
            OptionalLong epoch,
            Optional<Duration> latency,
            OptionalInt connections,
            OptionalInt sessions,
            OptionalLong behind,
            Optional<String> alert,
            Optional<String> address,
            boolean voter) {

        /** Escapes foreign text in the alert. */
        public Member {
            alert = alert.map(Printable::printable);
        }

        /** Creates a member without a separate address, which is a voter unless its role is that of an observer. */
        public Member(
                String name,
                Role role,
                OptionalLong epoch,
                Optional<Duration> latency,
                OptionalInt connections,
                OptionalInt sessions,
                OptionalLong behind,
                Optional<String> alert) {
            this(
                    name,
                    role,
                    epoch,
                    latency,
                    connections,
                    sessions,
                    behind,
                    alert,
                    Optional.empty(),
                    role != Role.OBSERVER);
        }

        /** Returns a member of which nothing is known but its role. */
        public static Member of(String name, Role role) {
            return new Member(
                    name,
                    role,
                    OptionalLong.empty(),
                    Optional.empty(),
                    OptionalInt.empty(),
                    OptionalInt.empty(),
                    OptionalLong.empty(),
                    Optional.empty());
        }

        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /** Copies the list of members. */
    public BackendView {
        members = List.copyOf(members);
    }

    /** Creates the view of a backend that knows neither a name nor its quorum. */
    public BackendView(String kind, boolean available, List<Member> members) {
        this(kind, available, members, Optional.empty(), OptionalInt.empty());
    }

    /** Returns the member that leads, or the one that stands alone. */
    public Optional<Member> leader() {
        return members.stream()
                .filter(member -> member.role() == Role.LEADER || member.role() == Role.STANDALONE)
                .findFirst();
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
