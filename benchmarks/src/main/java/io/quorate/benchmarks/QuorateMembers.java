package io.quorate.benchmarks;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.embedded.MemberSecurity;
import io.quorate.spi.Backend;
import io.quorate.support.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Three members in three processes. This process, with the clients, has the third one, which follows. */
final class QuorateMembers implements Service {

    private static final int SIZE = 3;
    private static final Duration WAIT_LIMIT = Duration.ofMinutes(1);

    private final Map<Integer, Process> others = new TreeMap<>();
    private final EnsembleMember member;

    QuorateMembers(Path directory) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.find(SIZE);
        for (int id = 1; id < SIZE; id++) {
            List<Object> arguments = new ArrayList<>(List.of(directory, id));
            arguments.addAll(ports);
            others.put(id, Processes.java(QuorateMembers.class, arguments).start());
        }
        EnsembleMember own = start(directory, SIZE, ports);
        while (own.leader().orElse(0) == SIZE) {
            own.close();
            own = start(directory, SIZE, ports);
        }
        member = own;
    }

    /** Runs one member. The arguments are the directory, the member's id, and the port of each member. */
    public static void main(String[] args) throws Exception {
        List<Integer> ports = List.of(args).subList(2, args.length).stream()
                .map(Integer::valueOf)
                .toList();
        start(Path.of(args[0]), Integer.parseInt(args[1]), ports);
        Processes.awaitParent();
    }

    private static EnsembleMember start(Path directory, int id, List<Integer> ports)
            throws IOException, InterruptedException {
        Map<Integer, String> addresses = new TreeMap<>();
        ports.forEach(port -> addresses.put(addresses.size() + 1, "127.0.0.1:" + port));
        MemberOptions options = MemberOptions.builder(
                        "bench",
                        id,
                        addresses,
                        directory.resolve("member-" + id),
                        new MemberSecurity.SharedKey(Bytes.of(new byte[32])))
                .bootstrap(true)
                .build();
        EnsembleMember member = EnsembleMember.of(options).start();
        if (!member.awaitServing(WAIT_LIMIT)) {
            throw new IOException("member " + id + " does not serve: " + member.status());
        }
        return member;
    }

    /** Returns the backend of the member in this process. */
    Backend backend() {
        return member.backend();
    }

    /** Stops all three members. */
    void stop() {
        member.stop();
        others.values().forEach(process -> Processes.kill(process.toHandle()));
    }

    @Override
    public Client client(int number) throws InterruptedException {
        return QuorateClient.of(Quorate.open(member.backend()), number);
    }

    @Override
    public boolean leaderServesClients() {
        return member.leader().orElse(0) == SIZE;
    }

    @Override
    public Process leader() {
        return Objects.requireNonNull(
                others.get(member.leader().orElse(0)),
                "the leader is in this process, or there is none: run the row again");
    }
}
