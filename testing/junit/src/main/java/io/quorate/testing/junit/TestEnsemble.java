package io.quorate.testing.junit;

import static io.quorate.internal.Printable.printable;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.EnsembleOptions;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.session.ClientSession;
import io.quorate.embedded.internal.session.EmbeddedBackend;
import io.quorate.embedded.internal.session.EnsembleControls;
import io.quorate.spi.Session;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.Blocking;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory backend (an <i>ensemble</i>) into which a test can inject {@link Faults}. Most tests get their ensemble
 * from {@link QuorateExtension}. Use this class if you cannot use that extension, for example because your framework
 * reuses clients across tests.
 *
 * <pre>{@code
 * try (TestEnsemble test = TestEnsemble.start(3);
 *         Quorate client = Quorate.open(test.ensemble().backend())) {
 *     test.faults().expire(client);
 * }
 * }</pre>
 *
 * <p>Any thread may inject faults. Start and close the ensemble from one thread at a time.
 */
public final class TestEnsemble implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration SESSION_LIMIT = Duration.ofSeconds(10);
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private final int members;
    private final EmbeddedEnsemble ensemble;
    private final FaultEnvironment environment;
    private final Ticker ticker;
    private final FaultHistory history;
    private final Faults faults;
    private final Map<Quorate, TestClient> clients = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable ZooKeeperPort> port = new AtomicReference<>();

    private TestEnsemble(EnsembleOptions config) {
        this.members = config.members();
        AtomicReference<@Nullable FaultEnvironment> made = new AtomicReference<>();
        this.ensemble = EmbeddedEnsemble.of(config, (plain, controls) -> {
            FaultEnvironment around = new FaultEnvironment(plain, controls);
            made.set(around);
            return around;
        });
        this.environment = Objects.requireNonNull(made.get());
        this.ticker = environment.rightTime();
        this.history = new FaultHistory(ticker);
        this.faults = new Faults(this, null, history);
    }

    /** Starts an ensemble with 1 to 7 members. */
    public static TestEnsemble start(int members) {
        return start(EnsembleOptions.builder(members).build());
    }

    static TestEnsemble start(EnsembleOptions config) {
        TestEnsemble made = new TestEnsemble(config);
        made.ensemble.start();
        made.history.restart();
        return made;
    }

    /** Returns the ensemble. Clients connect to it through {@link EmbeddedEnsemble#backend()}. */
    public EmbeddedEnsemble ensemble() {
        return ensemble;
    }

    /** Returns the faults of this ensemble. */
    public Faults faults() {
        return faults;
    }

    FaultEnvironment environment() {
        return environment;
    }

    int members() {
        return members;
    }

    /** Returns the port for ZooKeeper clients. It is opened when it is first asked for, and remains open. */
    ZooKeeperPort port() {
        ZooKeeperPort open = port.get();
        if (open == null) {
            open = ensemble.openZooKeeperPort();
            port.set(open);
        }
        return open;
    }

    // ---- clients

    /** Opens a client, which ends with the ensemble at the latest. */
    Quorate open(Quorate.Builder builder, String owner, boolean isForSweep) throws InterruptedException {
        EmbeddedBackend backend = controls().newClient();
        Quorate quorate = builder.ownerName(owner).open(isForSweep ? Sweep.backend(backend) : backend);
        clients.put(quorate, new TestClient(owner, quorate, backend));
        return quorate;
    }

    EnsembleControls controls() {
        return environment.controls();
    }

    List<TestClient> clients() {
        return List.copyOf(clients.values());
    }

    void closeClients() {
        for (TestClient client : clients()) {
            clients.remove(client.quorate());
            client.close();
        }
    }

    /** Returns the backends of the clients from {@link #open}, without those that the test has opened itself. */
    List<EmbeddedBackend> handedOut() {
        return clients().stream().map(TestClient::backend).toList();
    }

    EmbeddedBackend backendOf(Quorate client) {
        TestClient known = clients.get(client);
        return known != null
                ? known.backend()
                : clientSession(sessionOf(client)).client();
    }

    private ClientSession clientSession(Session session) {
        return controls()
                .onLoop(() -> controls().sessions().stream()
                        .filter(open -> open.id().equals(session.id()))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("session " + session.id()
                                + " is not of this ensemble: open the client on its backend")));
    }

    String nameOf(EmbeddedBackend backend) {
        return clients().stream()
                .filter(client -> client.backend() == backend)
                .map(TestClient::name)
                .findFirst()
                .orElse("a client of the test's own");
    }

    static Session sessionOf(Quorate client) {
        try {
            return Blocking.get(client.context().session(), SESSION_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for the session of the client", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(
                    "the client has no session and got none within " + BackendText.format(SESSION_LIMIT)
                            + "; heal what keeps it away first",
                    e);
        }
    }

    // ---- members

    boolean hasSession(long session) {
        return controls().onLoop(() -> newest().state().session(session).isPresent());
    }

    int awaitLeader() {
        await("a leader is established", () -> ensemble.leader().isPresent());
        OptionalInt leader = ensemble.leader();
        return leader.isPresent() ? leader.getAsInt() : awaitLeader();
    }

    /** Returns whether a member was stopped or killed, or has halted by itself. */
    boolean isDown(int member) {
        return controls()
                .onLoop(() -> controls().members().stream()
                        .noneMatch(running ->
                                running.id() == member && !running.lifecycle().isOver()));
    }

    /** Returns the member with the highest applied index. Call it on the ensemble's loop, which runs all members. */
    Member newest() {
        return controls().members().stream()
                .max(Comparator.comparingLong(Member::applied))
                .orElseThrow(() -> new IllegalStateException("no member runs"));
    }

    /**
     * Heals all faults, starts all stopped members, and waits until they serve clients. A member that has halted is
     * killed first, so that it can start again.
     */
    void healAll() {
        faults.heal();
        if (controls().onLoop(this::allServe)) {
            return;
        }
        for (int id = 1; id <= members; id++) {
            if (isDown(id)) {
                ensemble.kill(id);
                ensemble.start(id);
            }
        }
        await("all members serve", () -> controls().onLoop(this::allServe));
    }

    private boolean allServe() {
        List<Member> running = controls().members();
        return running.size() == members
                && running.stream().allMatch(Member::isServing)
                && running.stream().anyMatch(Member::takesWrites);
    }

    /** Asks the members to expire a session, and waits until it is gone. */
    void expire(long session) {
        long[] askedIn = {-1};
        await(
                "session " + session + " has ended",
                () -> controls().onLoop(() -> {
                    Member newest = newest();
                    // Repeat the request to each new leader.
                    if (newest.epoch() != askedIn[0]) {
                        askedIn[0] = newest.epoch();
                        controls()
                                .members()
                                .forEach(member -> member.sessionService().expire(session));
                    }
                    return newest.state().session(session).isEmpty();
                }));
    }

    // ---- waiting

    void await(String what, BooleanSupplier condition) {
        if (!comesAbout(LIMIT, condition)) {
            throw new AssertionError(printable("this did not happen within " + BackendText.format(LIMIT) + ": " + what
                    + "; " + ensemble.status()));
        }
    }

    /** Polls a condition on the calling thread, and returns whether it held in time. Ignores faults of the clocks. */
    boolean comesAbout(Duration within, BooleanSupplier condition) {
        long limit = ticker.nanos() + within.toNanos();
        while (!condition.getAsBoolean()) {
            if (ticker.nanos() - limit > 0) {
                return false;
            }
            LockSupport.parkNanos(this, POLL_NANOS);
        }
        return true;
    }

    /** Stops the ensemble. */
    @Override
    public void close() {
        closeClients();
        ensemble.close();
    }
}
