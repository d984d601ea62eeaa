package io.quorate.embedded.internal.transport;

import static io.quorate.internal.Printable.printable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The address of a member. The name is looked up for each use, so it may later point to another machine.
 *
 * @param host a DNS name, or an IPv4 or IPv6 address without brackets
 * @param port the port, 0 to 65535. With 0, the system chooses one, which is only possible for this member's own
 *     address.
 */
public record PeerAddress(String host, int port) {

    private static final int MAX_PORT = 65_535;
    private static final String FORM = "; the form is host:port, and [address]:port for IPv6";

    /** Checks the ranges above. */
    public PeerAddress {
        if (host.isBlank() || host.length() > 255 || host.chars().anyMatch(c -> c <= ' ')) {
            throw new IllegalArgumentException("an address needs a host of 1 to 255 characters without spaces");
        }
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("a port must be 0 to " + MAX_PORT + ", not " + port);
        }
    }

    /**
     * Parses {@code host:port} or {@code [IPv6 address]:port}.
     *
     * @throws IllegalArgumentException with the text and the expected form
     */
    public static PeerAddress parse(String text) {
        String trimmed = text.strip();
        int colon = trimmed.lastIndexOf(':');
        if (colon <= 0) {
            throw new IllegalArgumentException(printable("\"" + text + "\" has no port" + FORM));
        }
        String host = trimmed.substring(0, colon);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        if (!bracketed && host.indexOf(':') >= 0) {
            throw new IllegalArgumentException(printable("\"" + text + "\" is ambiguous" + FORM));
        }
        try {
            return new PeerAddress(
                    bracketed ? host.substring(1, host.length() - 1) : host,
                    Integer.parseInt(trimmed.substring(colon + 1)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    printable("\"" + text + "\" is not an address (" + e.getMessage() + ")" + FORM), e);
        }
    }

    /**
     * Looks up all addresses of the host, in the system's order.
     *
     * @throws UnknownHostException with an explanation, because Java's own message only repeats the name
     */
    public List<InetAddress> resolve() throws UnknownHostException {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            UnknownHostException withoutName = new UnknownHostException("the host name is unknown");
            withoutName.initCause(e);
            throw withoutName;
        }
    }

    /**
     * Returns the address to listen on.
     *
     * @throws UnknownHostException if the host has no address
     */
    public InetSocketAddress toBind() throws UnknownHostException {
        return new InetSocketAddress(resolve().get(0), port);
    }

    /** Returns whether the host is a name that does not lead to this machine, or to none. DNS may correct that soon. */
    public boolean isForeignName() {
        if (literal().isPresent()) {
            return false;
        }
        try (Socket trial = new Socket()) {
            trial.bind(new InetSocketAddress(resolve().get(0), 0));
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /** Returns whether a process accepts a connection at this address within a time. Blocks. */
    public boolean acceptsConnections(Duration timeout) {
        try (Socket trial = new Socket()) {
            trial.connect(toBind(), Math.toIntExact(timeout.toMillis()));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the address if the host is one, without a lookup. */
    public Optional<InetAddress> literal() {
        boolean written = host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
        try {
            return written ? Optional.of(resolve().get(0)) : Optional.empty();
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether only this machine can reach the address.
     *
     * @throws UnknownHostException if the host has no address
     */
    public boolean isLoopback() throws UnknownHostException {
        return resolve().stream().allMatch(InetAddress::isLoopbackAddress);
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
