package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.log.disk.FileSizes;
import io.quorate.embedded.internal.member.DiskMetrics;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.tree.SessionView;
import io.quorate.embedded.internal.zab.RoleName;
import io.quorate.internal.Printable;
import io.quorate.spi.BackendView;
import io.quorate.spi.kit.ViewText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Answers ZooKeeper's four-letter commands, such as {@code ruok}, {@code stat} and {@code mntr}, on the ensemble's
 * loop. An answer leaves out each metric that the port does not measure. A caller is <i>trusted</i> if it may use the
 * whole tree.
 *
 * @param caller the connection that sent the word; only its address and its certificate identify it
 */
record FourLetterWords(MemberClients clients, ClientConnection caller) {

    /** Names the ZooKeeper release whose behavior the port has. Clients match the whole line, including a date. */
    private static final String VERSION = "3.9.7-quorate, built on 01/01/2026 00:00 GMT";

    /** The most characters of paths that {@code dump} examines. */
    private static final int MAX_DUMP = 2 << 20;

    private static final String NOT_SERVING = "This ZooKeeper instance is not currently serving requests\n";

    byte[] answer(ByteBuffer letters) {
        String word = StandardCharsets.US_ASCII.decode(letters).toString();
        String answer = switch (word) {
            case "ruok" -> "imok";
            case "isro" -> clients.member().isPresent() ? "rw" : "null";
            case "srvr" -> ifServing(member -> status(member, "")) + quorum();
            case "stat" -> ifServing(member -> status(member, "Clients:\n" + connections(true) + "\n"));
            case "cons" -> ifServing(member -> connections(false) + "\n");
            case "conf" -> ifServing(member -> configuration());
            case "dump" -> ifServing(this::sessions);
            case "mntr" -> ifServing(this::metrics);
            case "wchs" -> ifServing(member -> watches());
            case "wchp" -> ifServing(member -> watchListing(member).byPath());
            case "wchc" -> ifServing(member -> watchListing(member).bySession());
            case "srst" -> ifTrusted(word, member -> resetServer());
            case "crst" -> ifTrusted(word, member -> resetConnections());
            case "dirs" -> ifTrusted(word, FourLetterWords::fileSizes);
            case "envi" -> environment();
            // The port traces no requests, so its trace mask is empty.
            case "gtmk" -> "0";
            default -> word + " is not executed because it is not in the whitelist.\n";
        };
        return answer.getBytes(StandardCharsets.UTF_8);
    }

    /** Describes the members in other processes, whose ports the caller may not reach. */
    private String quorum() {
        if (!isTrusted()) {
            return "";
        }
        BackendView view = clients.ensemble().describe();
        return view.cluster().isPresent()
                ? "Member: member-" + clients.id() + "\n" + String.join("\n", ViewText.format(view)) + "\n"
                : "";
    }

    private String ifServing(Function<Member, String> answer) {
        return clients.member().map(answer).orElse(NOT_SERVING);
    }

    /** Refuses a caller with a part of the tree, for a word that changes or shows more than its own part. */
    private String ifTrusted(String word, Function<Member, String> answer) {
        return isTrusted() ? ifServing(answer) : word + " is not executed because the client is not trusted.\n";
    }

    private boolean isTrusted() {
        return caller.identities().subtrees().isAll();
    }

    /** Only a trusted caller learns the release of the JVM, which would show an attacker its known flaws. */
    private String environment() {
        Runtime.Version java = Runtime.version();
        String release = java.version().stream().map(String::valueOf).collect(Collectors.joining("."))
                + java.pre().map(pre -> "-" + pre).orElse("");
        return "Environment:\nzookeeper.version=" + VERSION + "\n"
                + (isTrusted() ? "java.version=" + release + "\n" : "");
    }

    private String resetServer() {
        clients.traffic().reset();
        return "Server stats reset.\n";
    }

    private String resetConnections() {
        clients.connections().forEach(client -> client.status().traffic().reset());
        return "Connection stats reset.\n";
    }

    /** A member without a disk has no files. */
    private static String fileSizes(Member member) {
        FileSizes sizes = member.diskMetrics().map(DiskMetrics::files).orElse(FileSizes.NONE);
        return "datadir_size: " + sizes.otherBytes() + "\nlogdir_size: " + sizes.logBytes() + "\n";
    }

    private WatchListing watchListing(Member member) {
        ClientTreeView tree =
                new ClientTreeView(member.state(), caller.identities().subtrees());
        return new WatchListing(clients.watches().tables(), path -> mayFind(path, tree));
    }

    /** Lists the sessions of the clients of ports, and those of their nodes that the caller could list and read. */
    private String sessions(Member member) {
        Identities identities = caller.identities();
        ClientTreeView tree = new ClientTreeView(member.state(), identities.subtrees());
        StringBuilder sessions = new StringBuilder("SessionTracker dump:\n");
        StringBuilder owned = new StringBuilder("ephemeral nodes dump:\n");
        long examined = 0;
        for (SessionView session : member.state().sessions()) {
            if (ClientConnection.owns(session)) {
                String id = "0x" + Long.toHexString(session.id());
                sessions.append(id).append('\t').append(session.timeoutMillis()).append("ms\n");
                if (examined < MAX_DUMP) {
                    List<String> paths = tree.ephemerals(session.id());
                    examined += paths.stream().mapToLong(String::length).sum();
                    owned.append(id).append(":\n");
                    paths.stream()
                            .filter(path -> mayFind(path, tree))
                            .forEach(path -> owned.append('\t').append(path).append('\n'));
                }
            }
        }
        if (examined >= MAX_DUMP) {
            owned.append("The list ends at the limit of " + MAX_DUMP + " characters of paths.\n");
        }
        return sessions.append(owned).toString();
    }

    /** Returns whether the caller may read a node and all nodes above it, whose children the path names. */
    private boolean mayFind(String path, ClientTreeView tree) {
        for (int end = path.length(); end >= 0; end = path.lastIndexOf('/', end - 1)) {
            String part = path.substring(0, Math.max(1, end));
            if (!caller.identities().mayRead(part, tree.access(part))) {
                return false;
            }
        }
        return true;
    }

    /** Lists the connections. A caller with a part of the tree does not learn the addresses of other clients. */
    private String connections(boolean brief) {
        return clients.connections().stream()
                .filter(client -> client == caller || isTrusted())
                .map(client -> client.status().line(brief))
                .collect(Collectors.joining());
    }

    private int outstanding() {
        return clients.connections().stream()
                .mapToInt(client -> client.status().queued())
                .sum();
    }

    private String watches() {
        PortWatches watches = clients.watches();
        return watches.clients() + " connections watching " + watches.paths() + " paths\nTotal watches:"
                + watches.size() + "\n";
    }

    /** Solr reports each line as an error that is not a key with a value. */
    private String configuration() {
        boolean secured = caller.identities().has("x509");
        Map<String, Object> lines = new LinkedHashMap<>();
        lines.put("clientPort", secured ? -1 : clients.address().getPort());
        lines.put("secureClientPort", secured ? clients.address().getPort() : -1);
        lines.put("minSessionTimeout", ClientConnection.MIN_TIMEOUT_MILLIS);
        lines.put("maxSessionTimeout", ClientConnection.MAX_TIMEOUT_MILLIS);
        lines.put("maxRequestBytes", clients.settings().maxRequestBytes());
        lines.put("serverId", clients.id());
        return text(lines, "=");
    }

    private String metrics(Member member) {
        Traffic traffic = clients.traffic();
        Map<String, Object> lines = new LinkedHashMap<>();
        lines.put("zk_version", VERSION);
        lines.put("zk_server_state", mode(member));
        lines.put("zk_znode_count", nodeCount(member));
        lines.put("zk_watch_count", clients.watches().size());
        lines.put("zk_num_alive_connections", clients.connections().size());
        lines.put("zk_outstanding_requests", outstanding());
        lines.put("zk_packets_received", traffic.received());
        lines.put("zk_packets_sent", traffic.sent());
        if (traffic.hasLatency()) {
            lines.put("zk_min_latency", traffic.minMillis());
            lines.put("zk_avg_latency", traffic.average());
            lines.put("zk_max_latency", traffic.maxMillis());
        }
        if (mode(member).equals("leader")) {
            Set<Integer> synced = member.peer().synced();
            long voters =
                    synced.stream().filter(member.members().voters()::contains).count();
            lines.put("zk_learners", member.peer().behind().size());
            lines.put("zk_synced_followers", voters);
            lines.put("zk_synced_observers", synced.size() - voters);
        }
        return text(lines, "\t");
    }

    private static String text(Map<String, Object> lines, String separator) {
        StringBuilder text = new StringBuilder();
        lines.forEach(
                (key, value) -> text.append(key).append(separator).append(value).append('\n'));
        return text.toString();
    }

    /** Clients match ZooKeeper's lines in their order, so the latency is there even before the first request. */
    private String status(Member member, String connections) {
        Traffic traffic = clients.traffic();
        return "Zookeeper version: " + VERSION + "\n"
                + connections
                + "Latency min/avg/max: " + traffic.minMillis() + "/" + traffic.average() + "/" + traffic.maxMillis()
                + "\nReceived: " + traffic.received()
                + "\nSent: " + traffic.sent()
                + "\nConnections: " + clients.connections().size()
                + "\nOutstanding: " + outstanding()
                + "\nZxid: 0x" + Long.toHexString(member.applied())
                + "\nMode: " + mode(member)
                + "\nNode count: " + nodeCount(member)
                + "\nEpoch: " + member.epoch()
                + "\n"
                + (member.alerts().all().isEmpty()
                        ? ""
                        : "Alert: "
                                + Printable.printable(
                                        String.join("; ", member.alerts().all())) + "\n");
    }

    private static long nodeCount(Member member) {
        return member.state().nodes() + ClientTreeView.PREDEFINED.size();
    }

    private static String mode(Member member) {
        if (member.role() == RoleName.LEADING) {
            return member.members().members().size() == 1 ? "standalone" : "leader";
        }
        return member.members().voters().contains(member.id()) ? "follower" : "observer";
    }
}
