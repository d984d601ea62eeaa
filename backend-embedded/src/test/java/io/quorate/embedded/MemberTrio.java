package io.quorate.embedded;

import static org.awaitility.Awaitility.await;

import io.quorate.Bytes;
import io.quorate.embedded.internal.session.Environment;
import io.quorate.embedded.internal.transport.tcp.TcpNetwork;
import io.quorate.spi.BackendView;
import io.quorate.support.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Members that speak over TCP, each as if it were alone in its process. */
final class MemberTrio implements AutoCloseable {

    static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path directory;
    private final Map<Integer, String> addresses = new TreeMap<>();
    private final Map<Integer, EnsembleMember> running = new TreeMap<>();

    MemberTrio(Path directory, int members) throws IOException {
        this.directory = directory;
        for (int port : FreePorts.find(members)) {
            addresses.put(addresses.size() + 1, "127.0.0.1:" + port);
        }
    }

    static MemberSecurity key(int fill) {
        byte[] secret = new byte[32];
        Arrays.fill(secret, (byte) fill);
        return new MemberSecurity.SharedKey(Bytes.of(secret));
    }

    Path directory(int id) {
        return directory.resolve("m" + id);
    }

    MemberOptions config(int id) {
        return MemberOptions.builder("trio", id, addresses, directory(id), key(7))
                .electionTimeout(Duration.ofSeconds(1))
                .connectionTimeout(Duration.ofSeconds(30))
                .build();
    }

    String address(int id) {
        return Optional.ofNullable(addresses.get(id)).orElseThrow();
    }

    EnsembleMember start(int id) {
        return start(config(id));
    }

    EnsembleMember start(MemberOptions config) {
        return start(config, Environment.PLAIN);
    }

    EnsembleMember start(MemberOptions config, Environment environment) {
        EnsembleMember member = new EnsembleMember(config, environment, TcpNetwork::new);
        running.put(config.id(), member);
        return member.start();
    }

    /** Starts all members of a new cluster, and waits until they serve and vote. */
    MemberTrio begin() throws InterruptedException {
        for (int id : addresses.keySet()) {
            start(config(id).toBuilder().bootstrap(true).build());
        }
        awaitVoting();
        return this;
    }

    /** Waits until all that run serve and vote, so that one of them may be stopped. */
    void awaitVoting() throws InterruptedException {
        awaitServing();
        await().atMost(LIMIT).until(() -> running.values().stream().allMatch(MemberTrio::votes));
    }

    /**
     * One that came when the others had begun without it cannot know that it never was a part of them, and votes a
     * moment later.
     */
    private static boolean votes(EnsembleMember member) {
        return member.status()
                .alert()
                .filter(alert -> alert.contains("does not vote"))
                .isEmpty();
    }

    void awaitServing() throws InterruptedException {
        for (EnsembleMember member : running.values()) {
            if (!member.awaitServing(LIMIT)) {
                throw new AssertionError(running + " do not serve");
            }
        }
    }

    EnsembleMember member(int id) {
        return Optional.ofNullable(running.get(id)).orElseThrow();
    }

    List<EnsembleMember> members() {
        return List.copyOf(running.values());
    }

    /** Returns the id of the member that leads. */
    int leader() {
        return members().stream()
                .filter(member -> member.status().role() == BackendView.Role.LEADER)
                .findFirst()
                .orElseThrow()
                .status()
                .id();
    }

    void stop(int id) {
        member(id).stop();
        running.remove(id);
    }

    @Override
    public void close() {
        running.values().forEach(EnsembleMember::stop);
    }
}
