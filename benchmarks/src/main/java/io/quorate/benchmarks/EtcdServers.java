package io.quorate.benchmarks;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.support.Observers;
import io.quorate.support.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Three etcd servers and clients of jetcd, which use the server's own locks. */
final class EtcdServers implements Service {

    private static final int SIZE = 3;
    private static final long LEASE_SECONDS = 30;

    private final Map<String, Process> serversByUrl = new LinkedHashMap<>();
    private final Process firstLeader;

    EtcdServers() throws Exception {
        List<Integer> ports = FreePorts.find(2 * SIZE);
        List<String> peers = new ArrayList<>();
        for (int i = 0; i < SIZE; i++) {
            peers.add("server-" + i + "=" + url(ports.get(SIZE + i)));
        }
        for (int i = 0; i < SIZE; i++) {
            serversByUrl.put(url(ports.get(i)), start(i, url(ports.get(i)), url(ports.get(SIZE + i)), peers));
        }
        firstLeader = leader();
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static Process start(int number, String client, String peer, List<String> peers) throws IOException {
        ProcessBuilder server = new ProcessBuilder(
                        "etcd",
                        "--name=server-" + number,
                        "--data-dir=" + Processes.DISK.resolve("etcd-" + number),
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=" + String.join(",", peers))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        try {
            return server.start();
        } catch (IOException e) {
            throw new IOException("no program `etcd` on the path; Debian's package is `etcd-server`", e);
        }
    }

    private static io.etcd.jetcd.Client open(Collection<String> urls) {
        return io.etcd.jetcd.Client.builder()
                .endpoints(urls.toArray(String[]::new))
                .loadBalancerPolicy("round_robin")
                // The servers close a connection that sends pings while it is idle.
                .keepaliveWithoutCalls(false)
                .build();
    }

    @Override
    public Client client(int number) throws Exception {
        return new EtcdClient(open(serversByUrl.keySet().stream()
                .filter(url -> !firstLeader.equals(serversByUrl.get(url)))
                .toList()));
    }

    @Override
    public boolean leaderServesClients() throws InterruptedException {
        return !leader().equals(firstLeader);
    }

    @Override
    public Process leader() throws InterruptedException {
        try (io.etcd.jetcd.Client client = open(serversByUrl.keySet())) {
            while (true) {
                for (Map.Entry<String, Process> server : serversByUrl.entrySet()) {
                    if (leads(client, server.getKey())) {
                        return server.getValue();
                    }
                }
                TimeUnit.MILLISECONDS.sleep(50);
            }
        }
    }

    private static boolean leads(io.etcd.jetcd.Client client, String url) throws InterruptedException {
        try {
            StatusResponse status =
                    client.getMaintenanceClient().statusMember(url).get();
            return status.getLeader() != 0
                    && status.getLeader() == status.getHeader().getMemberId();
        } catch (ExecutionException e) {
            return false; // Not started yet.
        }
    }

    private static final class EtcdClient implements Client {

        private final io.etcd.jetcd.Client client;
        private final KV entries;
        private final Lock locks;
        private final long lease;

        EtcdClient(io.etcd.jetcd.Client client) throws ExecutionException, InterruptedException {
            this.client = client;
            entries = client.getKVClient();
            locks = client.getLockClient();
            lease = client.getLeaseClient().grant(LEASE_SECONDS).get().getID();
            client.getLeaseClient().keepAlive(lease, Observers.observer(response -> {}));
        }

        private static ByteSequence bytes(String text) {
            return ByteSequence.from(text, StandardCharsets.UTF_8);
        }

        @Override
        public Load.Operation lock(String name, BooleanSupplier whileHeld) {
            return () -> {
                ByteSequence key = locks.lock(bytes(name), lease).get().getKey();
                try {
                    return whileHeld.getAsBoolean();
                } finally {
                    locks.unlock(key).get();
                }
            };
        }

        /** Looks for a holder with a linearizable read, because etcd has no attempt that does not wait. */
        @Override
        public boolean canTake(String name) throws ExecutionException, InterruptedException {
            return entries.get(
                                    bytes(name + "/"),
                                    GetOption.builder().isPrefix(true).build())
                            .get()
                            .getCount()
                    == 0;
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
