package io.quorate.remote.testing;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;

/** Servers of ZooKeeper clients whose state a test can look into, and that it can stop. */
public interface TestedServers {

    /** Returns the number of servers, running or not. */
    int size();

    /** Returns the addresses of all servers, as the constructors of clients take them. */
    String connectString();

    /** Returns where the clients of a server connect to, running or not. */
    InetSocketAddress address(int index);

    /** Returns whether a server leads at the moment. */
    boolean hasLeader();

    /** Returns where the clients of the server that leads connect to. */
    InetSocketAddress leaderAddress();

    /** Starts every server that does not run, and waits until all serve. */
    void start() throws Exception;

    /** Stops all servers. */
    void stop() throws IOException, InterruptedException;

    /** Stops the leader, does not wait for the next, and returns its index. */
    int killLeader() throws IOException, InterruptedException;

    /** Returns the ids of the open sessions. */
    Set<Long> sessions();

    /** Returns the paths of the ephemeral nodes, by the session that owns them. */
    Map<Long, Set<String>> ephemerals();

    /** Returns the number of watches that clients hold. */
    int watches();

    /** Expires a session as its timeout would, and waits until every running server has carried that out. */
    void expireSession(long sessionId);

    /** Deletes the containers that had children and have none. */
    void reapContainers() throws InterruptedException;
}
