package io.quorate.benchmarks;

import io.quorate.Quorate;
import io.quorate.support.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception.SSLContextException;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** Three ZooKeeper servers in processes of their own, with clients of Curator or of Quorate. */
final class ZooKeeperServers implements Service {

    private static final int SIZE = 3;
    private static final String HOST = "127.0.0.1";

    private final Map<Integer, Process> serversByPort = new LinkedHashMap<>();
    private final String connectString;
    private final boolean curator;
    private final Process firstLeader;

    /**
     * Starts the servers.
     *
     * @param curator whether the clients are Curator's
     */
    ZooKeeperServers(boolean curator) throws Exception {
        this.curator = curator;
        List<Integer> ports = FreePorts.find(3 * SIZE);
        for (int id = 1; id <= SIZE; id++) {
            serversByPort.put(ports.get(id - 1), start(id, ports));
        }
        // A client picks its server at random. One that picked the leader would save a round trip.
        firstLeader = leader();
        List<String> followers = new ArrayList<>();
        for (int port : ports.subList(0, SIZE)) {
            if (!firstLeader.equals(serversByPort.get(port))) {
                followers.add(HOST + ":" + port);
            }
        }
        connectString = String.join(",", followers);
    }

    private static Process start(int id, List<Integer> ports) throws IOException {
        Path data = Files.createDirectories(Processes.DISK.resolve("server-" + id));
        Files.writeString(data.resolve("myid"), Integer.toString(id));
        List<String> lines = new ArrayList<>(List.of(
                "tickTime=2000",
                "initLimit=10",
                "syncLimit=5",
                "maxClientCnxns=0",
                "globalOutstandingLimit=10000",
                "admin.enableServer=false",
                "dataDir=" + data,
                "clientPortAddress=" + HOST,
                "clientPort=" + ports.get(id - 1)));
        for (int i = 0; i < SIZE; i++) {
            lines.add("server." + (i + 1) + "=" + HOST + ":" + ports.get(SIZE + i) + ":" + ports.get(2 * SIZE + i));
        }
        Path config = Files.write(data.resolve("zoo.cfg"), lines);
        return Processes.java(QuorumPeerMain.class, List.of(config)).start();
    }

    @Override
    public Client client(int number) throws Exception {
        return curator
                ? new CuratorClient(connectString, number)
                : QuorateClient.of(Quorate.open("zookeeper://" + connectString + "/recipes"), number);
    }

    @Override
    public boolean leaderServesClients() throws InterruptedException, SSLContextException {
        return !leader().equals(firstLeader);
    }

    @Override
    public Process leader() throws InterruptedException, SSLContextException {
        while (true) {
            for (Map.Entry<Integer, Process> server : serversByPort.entrySet()) {
                if (status(server.getKey()).contains("Mode: leader")) {
                    return server.getValue();
                }
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    private static String status(int port) throws SSLContextException {
        try {
            return FourLetterWordMain.send4LetterWord(HOST, port, "srvr");
        } catch (IOException e) {
            return "not started yet";
        }
    }
}
