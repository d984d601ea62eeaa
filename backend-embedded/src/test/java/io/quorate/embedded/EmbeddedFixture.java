package io.quorate.embedded;

import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.session.ClientSession;
import io.quorate.embedded.internal.session.EmbeddedBackend;
import io.quorate.embedded.internal.session.Interference;
import io.quorate.embedded.internal.tree.SessionView;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Snapshot;
import io.quorate.spi.testing.FaultKind;
import io.quorate.spi.testing.RealTimeFixture;
import io.quorate.spi.testing.ServiceState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** An ensemble in this process, as one test uses it. */
final class EmbeddedFixture extends RealTimeFixture {

    /** Of most tests: no healthy session ends early, though a busy machine stands still for seconds. */
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** Of tests that wait until a session has timed out. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    private final EmbeddedEnsemble ensemble;
    private final int members;
    /** The name is short, because it counts in the limit of the keys that one session owns. */
    private final Key namespace = Key.of(Long.toUnsignedString(UUID.randomUUID().getLeastSignificantBits(), 36));

    private final List<EmbeddedBackend> backends = new ArrayList<>();
    private final EmbeddedBackend backend;
    private Duration timeout = TIMEOUT;
    private int killed;

    /** Uses an ensemble all of whose members run. */
    EmbeddedFixture(EmbeddedEnsemble ensemble) {
        this.ensemble = ensemble;
        this.members = ensemble.host().members().size();
        this.backend = make();
    }

    /** Starts so many members in memory. */
    static EmbeddedEnsemble inMemory(int members) {
        return start(EnsembleOptions.builder(members));
    }

    /** Starts so many members with their logs in the build's folder. */
    static EmbeddedEnsemble durable(int members) throws IOException {
        return start(EnsembleOptions.builder(members).directory(Files.createTempDirectory(Path.of("target"), "logs")));
    }

    private static EmbeddedEnsemble start(EnsembleOptions.Builder options) {
        return EmbeddedEnsemble.of(
                        options.connectionTimeout(Duration.ofSeconds(2)).build())
                .start();
    }

    private EmbeddedBackend make() {
        EmbeddedBackend made = ensemble.host().newClient();
        backends.add(made);
        return made;
    }

    @Override
    public Backend backend() {
        return backend;
    }

    @Override
    public Backend newBackend() {
        return make();
    }

    @Override
    public Key namespace() {
        return namespace;
    }

    @Override
    public Duration sessionTimeout() {
        return timeout;
    }

    @Override
    public void require(FaultKind... needed) {
        super.require(needed);
        if (List.of(needed).contains(FaultKind.HANG)) {
            timeout = SHORT_TIMEOUT;
        }
    }

    @Override
    protected String describeService() {
        return ensemble.status().toString();
    }

    @Override
    public Set<FaultKind> faults() {
        EnumSet<FaultKind> faults = EnumSet.of(
                FaultKind.CUT,
                FaultKind.HANG,
                FaultKind.EXPIRE,
                FaultKind.LOSE_REPLY,
                FaultKind.LOSE_REQUEST,
                FaultKind.STOP_SERVICE,
                FaultKind.DELETE_RAW);
        if (members > 1) {
            faults.add(FaultKind.KILL_LEADER);
        }
        return faults;
    }

    private static void interfere(Session session, @Nullable Interference interference) {
        session.unwrap(ClientSession.class).orElseThrow().interfere(interference);
    }

    @Override
    public void cut(Session session) {
        interfere(session, message -> Interference.Delivery.BREAKS_CONNECTION);
    }

    @Override
    public void hang(Session session) {
        interfere(session, message -> Interference.Delivery.IS_LOST);
    }

    @Override
    public void restore(Session session) {
        interfere(session, null);
    }

    @Override
    public void expire(Session session) {
        long id = session.id().value();
        ensemble.host().onLoop(() -> {
            ensemble.host().members().forEach(member -> member.sessionService().expire(id));
            return true;
        });
        eventually(
                () -> ensemble.host()
                        .onLoop(() -> ensemble.host().members().stream()
                                .allMatch(member -> member.state().session(id).isEmpty())),
                "the session is expired");
    }

    @Override
    public void loseNextReply(Session session) {
        interfere(session, Interference.breakAtNext(Interference.Message.WRITE_REPLY));
    }

    @Override
    public void loseNextRequest(Session session) {
        interfere(session, Interference.breakAtNext(Interference.Message.WRITE));
    }

    /** The member that was killed before comes back, so that there is always a quorum. */
    @Override
    public void killLeader() {
        eventually(() -> ensemble.leader().isPresent(), "there is a leader");
        int leader = ensemble.leader().orElseThrow();
        if (killed != 0) {
            ensemble.start(killed);
        }
        ensemble.kill(leader);
        killed = leader;
    }

    @Override
    public void stopService() {
        for (int id = 1; id <= members; id++) {
            ensemble.kill(id);
        }
    }

    @Override
    public void startService() {
        killed = 0;
        for (int id = 1; id <= members; id++) {
            int member = id;
            if (ensemble.host().members().stream().noneMatch(running -> running.id() == member)) {
                ensemble.start(id);
            }
        }
        eventually(() -> ensemble.leader().isPresent(), "there is a leader");
    }

    @Override
    public void deleteRaw(Key key) {
        Backend operator = ensemble.backend();
        Session session = await(operator.open(SessionOptions.builder("operator")
                .timeout(Duration.ofSeconds(10))
                .namespace(namespace())
                .build()));
        deleteSubtree(session, key);
        operator.close();
    }

    private void deleteSubtree(Session session, Key key) {
        Snapshot snapshot = await(session.snapshot(key));
        Commit.Builder deletion = Commit.builder();
        snapshot.entries().stream()
                .sorted(Comparator.comparing(Entry::key).reversed())
                .forEach(entry -> deletion.delete(entry.key()));
        if (!snapshot.entries().isEmpty()) {
            try {
                await(session.commit(deletion.build()));
            } catch (CommitFailedException e) {
                // A client has changed the subtree since the snapshot, and nothing was deleted.
                deleteSubtree(session, key);
            }
        }
    }

    @Override
    public ServiceState audit() {
        return ensemble.host().onLoop(() -> {
            Member newest = ensemble.host().members().stream()
                    .max(Comparator.comparingLong(Member::applied))
                    .orElseThrow();
            List<SessionView> sessions = newest.state().sessions();
            int entries = sessions.stream().mapToInt(SessionView::ephemerals).sum();
            int watches = ensemble.host().members().stream()
                    .mapToInt(member -> member.sessionService().watches().size())
                    .sum();
            return new ServiceState(sessions.size(), entries, watches);
        });
    }

    @Override
    public Set<String> clientThreads() {
        Set<String> threads = new TreeSet<>();
        backends.forEach(client -> client.eventLoops().forEach(eventLoop -> threads.add(eventLoop.name())));
        return threads;
    }

    /** Closes the clients. The ensemble continues to run for the audit. */
    @Override
    public void close() {
        startService();
        backends.forEach(EmbeddedBackend::close);
    }
}
