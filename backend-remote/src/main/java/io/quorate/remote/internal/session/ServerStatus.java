package io.quorate.remote.internal.session;

import com.google.common.net.HostAndPort;
import com.google.common.primitives.Doubles;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.quorate.spi.BackendView;
import io.quorate.spi.BackendView.Member;
import io.quorate.spi.BackendView.Role;
import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.ViewText;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.X509Exception.SSLContextException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A server's answer to the four-letter word {@code srvr}.
 *
 * @param member the part that users see
 * @param zxid the newest transaction of the server, if it serves clients
 * @param answer the whole text; empty if there is none
 */
public record ServerStatus(Member member, OptionalLong zxid, String answer) {

    private static final Logger log = BackendText.logger(ServerStatus.class);

    private static final Set<Role> SERVING = EnumSet.of(Role.LEADER, Role.STANDALONE, Role.FOLLOWER, Role.OBSERVER);

    /** Describes the ensemble by the answers of its servers. */
    public static BackendView viewOf(List<ServerStatus> servers) {
        Optional<ServerStatus> leader =
                servers.stream().filter(ServerStatus::leads).findFirst();
        List<Member> members =
                servers.stream().map(server -> server.comparedWith(leader)).toList();
        boolean available = members.stream().map(Member::role).anyMatch(SERVING::contains);
        return wholeEnsemble(servers).orElse(new BackendView("zookeeper", available, members));
    }

    /** Asks one server and waits for the answer. */
    public static ServerStatus ask(HostAndPort server, ZKClientConfig client, Duration timeout) {
        try {
            return parse(server.toString(), FourLetterWord.send(server, "srvr", client, timeout));
        } catch (IOException | SSLContextException e) {
            log.debug("{} does not answer", server, e);
            return unreachable(server);
        }
    }

    static ServerStatus unreachable(HostAndPort server) {
        return unknown(server.toString(), Role.UNREACHABLE);
    }

    /** Reads an answer. */
    static ServerStatus parse(String server, String answer) {
        if (answer.contains("not currently serving")) {
            return new ServerStatus(Member.of(server, Role.LOOKING), OptionalLong.empty(), answer);
        }
        String mode = field(answer, "Mode");
        if (mode.isEmpty()) {
            log.debug("{} does not report its mode; it may not allow the command srvr", server);
            return unknown(server, Role.UNREACHABLE);
        }
        @Nullable Long zxid = Longs.tryParse(field(answer, "Zxid").replaceFirst("^0x", ""), 16);
        @Nullable Integer connections = Ints.tryParse(field(answer, "Connections"));
        Member member = new Member(
                server,
                role(mode),
                epoch(answer, zxid),
                latency(field(answer, "Latency min/avg/max")),
                connections == null ? OptionalInt.empty() : OptionalInt.of(connections),
                OptionalInt.empty(),
                OptionalLong.empty(),
                // Only the port of an embedded ensemble reports alerts.
                Optional.of(field(answer, "Alert")).filter(alert -> !alert.isEmpty()));
        return new ServerStatus(member, zxid == null ? OptionalLong.empty() : OptionalLong.of(zxid), answer);
    }

    /**
     * The epoch is the upper half of a ZooKeeper server's zxid. The port of an embedded ensemble names it in a line.
     */
    private static OptionalLong epoch(String answer, @Nullable Long zxid) {
        if (field(answer, "Zookeeper version").contains("-quorate")) {
            @Nullable Long named = Longs.tryParse(field(answer, "Epoch"));
            return named == null ? OptionalLong.empty() : OptionalLong.of(named);
        }
        return zxid == null ? OptionalLong.empty() : OptionalLong.of(zxid >>> 32);
    }

    /** Returns the value in the line that begins with a name; empty if there is none. */
    private static String field(String answer, String name) {
        String prefix = name + ": ";
        return answer.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()).strip())
                .findFirst()
                .orElse("");
    }

    /**
     * Returns the member with the number of transactions that it lacks. Those of different epochs cannot be counted.
     */
    Member comparedWith(Optional<ServerStatus> leader) {
        OptionalLong newest = leader.map(ServerStatus::zxid).orElseGet(OptionalLong::empty);
        boolean isComparable =
                newest.isPresent() && zxid.isPresent() && newest.getAsLong() >>> 32 == zxid.getAsLong() >>> 32;
        return new Member(
                member.name(),
                member.role(),
                member.epoch(),
                member.latency(),
                member.connections(),
                member.sessions(),
                isComparable
                        ? OptionalLong.of(Math.max(0, newest.getAsLong() - zxid.getAsLong()))
                        : OptionalLong.empty(),
                member.alert());
    }

    /**
     * Returns all members of an embedded ensemble in several processes, if a server is one of them. A server that has a
     * quorum knows best.
     */
    private static Optional<BackendView> wholeEnsemble(List<ServerStatus> servers) {
        return servers.stream()
                .flatMap(server -> ViewText.parse(server.answer).stream())
                .max(Comparator.comparing(BackendView::available))
                .map(view -> new BackendView(
                        view.kind(),
                        view.available(),
                        view.members().stream()
                                .map(each -> withPort(each, servers))
                                .toList(),
                        view.cluster(),
                        view.failuresTolerated()));
    }

    /** Adds the load of a member's port, if it is one of the servers. */
    private static Member withPort(Member member, List<ServerStatus> servers) {
        Member port = servers.stream()
                .filter(server -> field(server.answer, "Member").equals(member.name()))
                .map(ServerStatus::member)
                .findFirst()
                .orElse(member);
        return new Member(
                member.name(),
                member.role(),
                member.epoch(),
                port.latency(),
                port.connections(),
                member.sessions(),
                member.behind(),
                member.alert(),
                member.address(),
                member.voter());
    }

    /** Returns whether the server decides which transactions are committed. */
    boolean leads() {
        return member.role() == Role.LEADER || member.role() == Role.STANDALONE;
    }

    private static ServerStatus unknown(String server, Role role) {
        return new ServerStatus(Member.of(server, role), OptionalLong.empty(), "");
    }

    private static Role role(String mode) {
        return switch (mode) {
            case "leader" -> Role.LEADER;
            case "follower" -> Role.FOLLOWER;
            case "observer" -> Role.OBSERVER;
            case "standalone" -> Role.STANDALONE;
            default -> Role.LOOKING;
        };
    }

    /** A server reports the average 0 until it has measured a latency. */
    private static Optional<Duration> latency(String minAvgMax) {
        String[] millis = minAvgMax.split("/", -1);
        @Nullable Double average = millis.length == 3 ? Doubles.tryParse(millis[1]) : null;
        return Optional.ofNullable(average).filter(ms -> ms > 0).map(ms -> Duration.ofNanos((long) (ms * 1e6)));
    }
}
