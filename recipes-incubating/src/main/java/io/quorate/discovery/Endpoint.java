package io.quorate.discovery;

import static io.quorate.spi.kit.BackendText.printable;

import io.quorate.Incubating;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/**
 * The address at which callers reach an instance of a service.
 *
 * <p>{@link #toString()} returns it as it stands in a URI: {@code "https://" + endpoint + "/orders"}.
 *
 * <p>A host name may contain underscores, as the names of Docker Compose do. {@link java.net.URI#getHost()} returns
 * {@code null} for such a name, and the JDK's {@code HttpClient} refuses it. Give that client the resolved address.
 *
 * @param host a host name, or an IPv4 or IPv6 address, that callers on other machines can use
 * @param port 1 to 65535
 */
@Incubating
public record Endpoint(String host, int port) {

    private static final int MAX_PORT = 65_535;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}");
    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:][0-9A-Fa-f:.]{1,44}");

    /**
     * Removes the brackets of an IPv6 address.
     *
     * @throws IllegalArgumentException if the host or the port is invalid, or if the host stands for all addresses of a
     *     machine
     */
    public Endpoint {
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        boolean isIpv6 = host.indexOf(':') >= 0;
        if (isIpv6 ? !isIpv6Address(host) : !NAME.matcher(host).matches()) {
            throw new IllegalArgumentException(printable("'" + host
                    + "' is neither a host name nor an IP address; pass the port separately, and no scheme or path"));
        }
        if (host.matches("[0:.]+")) {
            throw new IllegalArgumentException(
                    host + " stands for all addresses of this machine; pass one that callers can connect to");
        }
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException("the port must be 1 to " + MAX_PORT + ", but is " + port);
        }
    }

    private static boolean isIpv6Address(String host) {
        if (!IPV6.matcher(host).matches()) {
            return false;
        }
        try {
            // Does not ask a name server, because no host name contains a colon.
            return InetAddress.getByName(host) != null;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Returns the host and the port as in a URI, such as {@code 10.0.0.7:8443} or {@code [fd00::7]:8443}. */
    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
