package io.quorate.support;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds ports for servers that must know each other's ports before they bind them, and that must find them free when
 * they return.
 *
 * <p>A port belongs to the process that listens on its twin, {@value #TWIN} ports higher, until that process ends. So
 * no two test processes get the same port, not even while nothing listens on it. All ports are below those that the
 * system gives to outgoing connections.
 */
public final class FreePorts {

    private static final int FIRST = 10_000;

    /** Linux takes ports from here on for outgoing connections, other systems from higher ones. */
    private static final int FIRST_OUTGOING = 32_768;

    private static final int TWIN = (FIRST_OUTGOING - FIRST) / 2;

    /** The twins of this process's ports. An unreachable socket would be closed. */
    private static final Set<ServerSocket> TWINS = ConcurrentHashMap.newKeySet();

    private FreePorts() {}

    /** Returns ports of the loopback that are free and reserved for this process. */
    public static List<Integer> find(int count) throws IOException {
        return find(InetAddress.getLoopbackAddress(), count);
    }

    /**
     * Returns ports that are free and reserved for this process.
     *
     * @throws IOException if the address is none of this machine's
     */
    public static List<Integer> find(InetAddress address, int count) throws IOException {
        // Fails at once, and not for ever, where there is no such address.
        new ServerSocket(0, 1, address).close();
        List<Integer> free = new ArrayList<>();
        while (free.size() < count) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, FIRST + TWIN);
            if (reserve(port) && isFree(address, port)) {
                free.add(port);
            }
        }
        return free;
    }

    private static boolean reserve(int port) throws IOException {
        try {
            return TWINS.add(new ServerSocket(port + TWIN, 1, InetAddress.getLoopbackAddress()));
        } catch (BindException e) {
            return false;
        }
    }

    /** Returns whether no program listens on a port that does not use this class. */
    private static boolean isFree(InetAddress address, int port) throws IOException {
        try (ServerSocket socket = new ServerSocket(port, 1, address)) {
            return socket.isBound();
        } catch (BindException e) {
            return false;
        }
    }
}
