package io.quorate.embedded.zookeeper;

import io.quorate.embedded.member.Member;
import io.quorate.embedded.tree.SessionView;
import io.quorate.embedded.zab.RoleName;
import io.quorate.spi.internal.Printable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Answers the words by which operators and tools ask a server how it is. */
final class FourLetterWords {

    /** Clients read the numbers and match the whole line. */
    private static final String VERSION = "3.9.7-quorate, built on 01/01/2026 00:00 GMT";

    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests\n";

    private FourLetterWords() {}

    static byte[] answer(ByteBuffer letters, MemberClients clients) {
        String word = StandardCharsets.US_ASCII.decode(letters).toString();
        Optional<Member> member = clients.member();
        String answer = switch (word) {
            case "ruok" -> "imok";
            case "isro" -> member.isPresent() ? "rw" : "null";
            case "srvr", "stat" ->
                member.map(serving -> status(serving, clients)).orElse(NOT_SERVING);
            case "dump" -> member.map(FourLetterWords::sessions).orElse(NOT_SERVING);
            case "mntr" -> member.map(serving -> figures(serving, clients)).orElse(NOT_SERVING);
            case "wchs" -> "Total watches:" + clients.watches().size() + "\n";
            case "envi" -> "Environment:\nzookeeper.version=" + VERSION + "\n";
            default -> word + " is not executed because it is not in the whitelist.\n";
        };
        return answer.getBytes(StandardCharsets.UTF_8);
    }

    /** Lists the sessions of the clients of ports, and the nodes that they own. */
    private static String sessions(Member member) {
        Nodes nodes = new Nodes(member.state());
        StringBuilder sessions = new StringBuilder("SessionTracker dump:\n");
        StringBuilder owned = new StringBuilder("ephemeral nodes dump:\n");
        for (SessionView session : member.state().sessions()) {
            if (Client.owns(session)) {
                String id = "0x" + Long.toHexString(session.id());
                sessions.append(id).append('\t').append(session.timeoutMillis()).append("ms\n");
                owned.append(id).append(":\n");
                nodes.ephemerals(session.id())
                        .forEach(path -> owned.append('\t').append(path).append('\n'));
            }
        }
        return sessions.append(owned).toString();
    }

    private static String figures(Member member, MemberClients clients) {
        return "zk_version\t" + VERSION
                + "\nzk_server_state\t" + mode(member, clients)
                + "\nzk_znode_count\t" + (member.state().nodes() + Nodes.PREDEFINED.size())
                + "\nzk_watch_count\t" + clients.watches().size()
                + "\nzk_num_alive_connections\t" + clients.connections()
                + "\nzk_packets_received\t" + clients.received()
                + "\nzk_packets_sent\t" + clients.sent()
                + "\n";
    }

    private static String status(Member member, MemberClients clients) {
        return "Zookeeper version: " + VERSION
                + "\nLatency min/avg/max: 0/0.0/0"
                + "\nReceived: " + clients.received()
                + "\nSent: " + clients.sent()
                + "\nConnections: " + clients.connections()
                + "\nOutstanding: 0"
                + "\nZxid: 0x" + Long.toHexString(member.applied())
                + "\nMode: " + mode(member, clients)
                + "\nNode count: " + (member.state().nodes() + Nodes.PREDEFINED.size())
                + "\n"
                + (member.alerts().isEmpty()
                        ? ""
                        : "Alert: " + Printable.printable(String.join("; ", member.alerts())) + "\n");
    }

    private static String mode(Member member, MemberClients clients) {
        if (clients.ensemble().size() == 1) {
            return "standalone";
        }
        return member.role() == RoleName.LEADING ? "leader" : "follower";
    }
}
