package io.quorate.remote.internal.session;

import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.zookeeper.client.ConnectStringParser;

/**
 * Reads the servers of a connect string.
 *
 * <p>ZooKeeper's client accepts almost any text as a host name. A connect string with a mistake would then name other
 * servers than its author meant, or none. Anything that is not clearly an address is therefore refused.
 */
public final class ServerAddresses {

    private static final int DEFAULT_PORT = 2181;

    private static final Pattern NAME = Pattern.compile("([A-Za-z0-9_]([A-Za-z0-9_-]*[A-Za-z0-9_])?(\\.|$))+");

    /** Resolvers read such a name as an abbreviated IPv4 address: {@code 2181} is {@code 0.0.8.133}. */
    private static final Pattern ENDS_IN_A_NUMBER = Pattern.compile("(.*\\.)?([0-9]+|0[xX][0-9A-Fa-f]*)\\.?");

    private ServerAddresses() {}

    /**
     * Reads {@code host:port,host:port}. Spaces around a server are ignored.
     *
     * @throws IllegalArgumentException naming the server and its mistake
     */
    public static List<HostAndPort> parse(String connectString) {
        // Checked first, because the other messages repeat the text.
        if (connectString.indexOf('@') >= 0) {
            throw new IllegalArgumentException(
                    "the connect string must have the form host:port,host:port and no user information");
        }
        if (connectString.indexOf('/') >= 0) {
            throw new IllegalArgumentException(
                    "the connect string must not contain a chroot; use the namespace instead: " + connectString);
        }
        List<HostAndPort> servers = Splitter.on(',').trimResults().splitToList(connectString).stream()
                .map(ServerAddresses::server)
                .toList();
        List<HostAndPort> withPorts = servers.stream()
                .map(server -> server.withDefaultPort(DEFAULT_PORT))
                .toList();
        Set<String> different = new HashSet<>();
        for (HostAndPort server : withPorts) {
            if (!different.add(server.toString().toLowerCase(Locale.ROOT))) {
                throw refused(server.toString(), "it is named twice");
            }
        }
        if (servers.stream().map(HostAndPort::hasPort).distinct().count() > 1) {
            throw new IllegalArgumentException(
                    "give each server its port, or none of them: a port does not count for the other servers of "
                            + connectString);
        }
        return withPorts;
    }

    /** Sorts the servers of any connect string, and adds their ports. It keeps a chroot, and refuses nothing. */
    public static String canonical(String connectString) {
        int chroot = (connectString + "/").indexOf('/');
        return Splitter.on(',')
                .trimResults()
                .omitEmptyStrings()
                .splitToList(connectString.substring(0, chroot).toLowerCase(Locale.ROOT))
                .stream()
                .map(server -> server.matches(".*:[0-9]+") ? server : server + ":" + DEFAULT_PORT)
                .distinct()
                .sorted()
                .collect(Collectors.joining(",", "", connectString.substring(chroot)));
    }

    /** Returns the chroot of any connect string; empty if it has none. */
    static String chroot(String connectString) {
        String chroot = connectString.substring((connectString + "/").indexOf('/'));
        return chroot.equals("/") ? "" : chroot;
    }

    /** Returns the servers of a connect string that ZooKeeper's client accepts, each of them once. */
    static List<HostAndPort> lenient(String connectString) {
        return new ConnectStringParser(connectString)
                .getServerAddresses().stream()
                        .map(server -> HostAndPort.fromParts(server.getHostString(), server.getPort()))
                        .distinct()
                        .toList();
    }

    private static HostAndPort server(String text) {
        HostAndPort server;
        try {
            server = HostAndPort.fromString(text).requireBracketsForIPv6();
        } catch (IllegalArgumentException e) {
            throw malformed(text);
        }
        String host = server.getHost();
        if (host.isEmpty()) {
            throw refused(text, "the host is missing; the form is host:port,host:port");
        }
        if (text.endsWith(":") || server.getPortOrDefault(DEFAULT_PORT) == 0) {
            throw malformed(text);
        }
        boolean isName =
                NAME.matcher(host).matches() && !ENDS_IN_A_NUMBER.matcher(host).matches();
        if (!isName && !InetAddresses.isInetAddress(host)) {
            throw refused(text, "'" + host + "' is neither a host name nor an IP address");
        }
        return server;
    }

    private static IllegalArgumentException malformed(String server) {
        return refused(
                server,
                "an IPv6 address stands in brackets, and one port follows it, a number from 1 to 65535: [::1]:2181");
    }

    private static IllegalArgumentException refused(String server, String reason) {
        return new IllegalArgumentException("the server '" + server + "' is refused: " + reason);
    }
}
