package io.quorate.port;

import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.EnsembleOptions;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.session.EnsembleControls;
import io.quorate.embedded.internal.tree.PathReader;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.remote.testing.TestedServers;
import io.quorate.spi.Backend;
import io.quorate.spi.testing.ServiceState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** The members of an embedded ensemble as servers of ZooKeeper clients. */
final class PortServers implements TestedServers, AutoCloseable {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final EmbeddedEnsemble ensemble;
    private final EnsembleControls controls;
    private final ZooKeeperPort port;
    private final int size;
    private final Set<Integer> stopped = new TreeSet<>();

    /** Starts so many members. */
    PortServers(int size) {
        this.size = size;
        AtomicReference<@Nullable EnsembleControls> made = new AtomicReference<>();
        this.ensemble = EmbeddedEnsemble.of(EnsembleOptions.builder(size).build(), (plain, given) -> {
                    made.set(given);
                    return plain;
                })
                .start();
        this.controls = Objects.requireNonNull(made.get());
        this.port = ensemble.openZooKeeperPort();
    }

    /** Looks at once, because a condition holds mostly. */
    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(LIMIT)
                .until(condition);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public String connectString() {
        return port.connectString();
    }

    @Override
    public InetSocketAddress address(int index) {
        String[] address = port.connectString(index + 1).split(":", -1);
        return new InetSocketAddress(address[0], Integer.parseInt(address[1]));
    }

    @Override
    public boolean hasLeader() {
        return ensemble.leader().isPresent();
    }

    @Override
    public InetSocketAddress leaderAddress() {
        await(this::hasLeader);
        return address(ensemble.leader().orElseThrow() - 1);
    }

    @Override
    public void start() {
        stopped.forEach(ensemble::start);
        stopped.clear();
        for (int index = 0; index < size; index++) {
            InetSocketAddress address = address(index);
            await(() -> ask(address, "isro").equals("rw"));
        }
        await(this::hasLeader);
    }

    @Override
    public void stop() {
        for (int member = 1; member <= size; member++) {
            kill(member);
        }
    }

    private void kill(int member) {
        ensemble.kill(member);
        stopped.add(member);
    }

    @Override
    public int killLeader() {
        await(this::hasLeader);
        int leader = ensemble.leader().orElseThrow();
        kill(leader);
        return leader - 1;
    }

    @Override
    public Set<Long> sessions() {
        Set<Long> sessions = new HashSet<>();
        dump().filter(line -> line.endsWith("ms"))
                .forEach(line -> sessions.add(Long.decode(line.substring(0, line.indexOf('\t')))));
        return sessions;
    }

    @Override
    public Map<Long, Set<String>> ephemerals() {
        Map<Long, Set<String>> owned = new HashMap<>();
        long[] session = new long[1];
        dump().forEach(line -> {
            if (line.startsWith("0x") && line.endsWith(":")) {
                session[0] = Long.decode(line.substring(0, line.length() - 1));
            } else if (line.startsWith("\t/")) {
                owned.computeIfAbsent(session[0], id -> new HashSet<>()).add(line.strip());
            }
        });
        return owned;
    }

    private Stream<String> dump() {
        return ask(leaderAddress(), "dump").lines();
    }

    @Override
    public int watches() {
        int watches = 0;
        for (int index = 0; index < size; index++) {
            if (!stopped.contains(index + 1)) {
                String answer = ask(address(index), "wchs").strip();
                watches += Integer.parseInt(answer.substring(answer.lastIndexOf(':') + 1));
            }
        }
        return watches;
    }

    // ---- clients of both kinds

    /** Returns a client that needs no port. */
    Backend newBackend() {
        return ensemble.backend();
    }

    /** Ends the session of any client, and waits until all members know it. */
    void endSession(long id) {
        controls.onLoop(() -> {
            controls.members().forEach(member -> member.sessionService().expire(id));
            return true;
        });
        await(() -> controls.onLoop(() -> controls.members().stream()
                .allMatch(member -> member.state().session(id).isEmpty())));
    }

    /** Counts what the ensemble keeps for clients of both kinds. */
    ServiceState audit() {
        int ofPort = watches();
        return controls.onLoop(() -> {
            StateMachine state = controls.members().stream()
                    .max(Comparator.comparingLong(Member::applied))
                    .orElseThrow()
                    .state();
            PathReader reader = new PathReader(state);
            long entries = state.sessions().stream()
                    .flatMap(session -> reader.ephemerals(session.id()).stream())
                    .filter(path -> !path.contains("/quorate/sessions/"))
                    .count();
            int watches = controls.members().stream()
                    .mapToInt(member -> member.sessionService().watches().size())
                    .sum();
            return new ServiceState(state.sessions().size(), (int) entries, ofPort + watches);
        });
    }

    private static String ask(InetSocketAddress address, String word) {
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void expireSession(long sessionId) {
        if (!sessions().contains(sessionId)) {
            throw new IllegalArgumentException("no session 0x" + Long.toHexString(sessionId));
        }
        port.expire(sessionId);
        await(() -> !sessions().contains(sessionId));
    }

    /** The leader does so by itself, on each tick. */
    @Override
    public void reapContainers() {}

    @Override
    public void close() {
        port.close();
        ensemble.close();
    }
}
