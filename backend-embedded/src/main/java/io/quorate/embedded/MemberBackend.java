package io.quorate.embedded;

import static io.quorate.internal.Printable.printable;

import io.quorate.BackendUnavailableException;
import io.quorate.SessionId;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/**
 * The backend of a {@code member:} URI. It owns an {@link EnsembleMember}, which runs from the creation of the backend
 * until its close. The member cannot wait for the first session: the others need its vote while this process is idle.
 * Thread-safe.
 */
final class MemberBackend implements Backend {

    private static final Logger log = EscapingLogger.of(EnsembleMember.class);

    /** The wait for a quorum unless the file sets {@code start.timeout}. The Spring starter waits as long. */
    private static final Duration QUORUM_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(30);

    private final MemberOptions options;
    private final Duration quorumTimeout;
    private final EnsembleMember member;
    private final Backend client;

    private MemberBackend(MemberOptions options, Duration quorumTimeout) {
        this.options = options;
        this.quorumTimeout = quorumTimeout;
        this.member = EnsembleMember.of(options);
        this.client = member.backend();
    }

    /**
     * Starts the member that a properties file describes. It fails as {@link EnsembleMember#start} does, and does not
     * wait for the other members.
     *
     * @throws IllegalArgumentException if the file, or a key file that it names, cannot be read or is not valid
     */
    static MemberBackend start(Path file) {
        MemberBackend backend = read(file);
        backend.member.start();
        return backend;
    }

    private static MemberBackend read(Path file) {
        try {
            SettingsReader settings = SettingsReader.ofFile(file);
            boolean setsTimeout = settings.has("start.timeout");
            MemberOptions options = MemberProperties.read(settings);
            return new MemberBackend(options, setsTimeout ? options.startTimeout() : QUORUM_TIMEOUT);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public void awaitQuorum() throws InterruptedException {
        if (member.awaitServing(Duration.ZERO)) {
            return;
        }
        log.info(
                "member {} waits up to {} for a quorum of {}",
                options.id(),
                Durations.format(quorumTimeout),
                options.address());
        Duration left = quorumTimeout;
        for (; left.compareTo(WARNING_INTERVAL) > 0; left = left.minus(WARNING_INTERVAL)) {
            if (servesOrIsClosed(WARNING_INTERVAL)) {
                return;
            }
            log.warn("member {} still waits for a quorum: {}", options.id(), member.status());
        }
        if (!servesOrIsClosed(left)) {
            throw noQuorum();
        }
    }

    /** Does not fail for a closed backend, because the attempt to open a session reports that. */
    private boolean servesOrIsClosed(Duration timeout) throws InterruptedException {
        return member.awaitServing(timeout) || member.host().isClosed();
    }

    private BackendUnavailableException noQuorum() {
        MemberStatus status = member.status();
        String advice = status.alerts().containsKey(AlertKind.EXCLUDED)
                ? "The leader refuses this member: add it with quorate member add, or start a newer release"
                : "Start the other members, or raise start.timeout in the properties file."
                        + " If they run already, check their addresses, keys and certificates";
        return new BackendUnavailableException(
                BackendUnavailableException.Reason.NO_QUORUM,
                printable("no quorum of " + options.address() + " within " + Durations.format(quorumTimeout) + ": "
                        + status + ". " + advice),
                null);
    }

    @Override
    public CompletableFuture<Session> open(SessionOptions session) {
        return client.open(session);
    }

    @Override
    public Capabilities capabilities() {
        return client.capabilities();
    }

    @Override
    public String address() {
        return client.address();
    }

    @Override
    public CompletableFuture<BackendView> describe() {
        return client.describe();
    }

    @Override
    public CompletableFuture<List<OpenSession>> sessions() {
        return client.sessions();
    }

    @Override
    public boolean canEndSessions() {
        return client.canEndSessions();
    }

    @Override
    public CompletableFuture<Void> endSession(SessionId session) {
        return client.endSession(session);
    }

    /** Stops the member, which first closes the sessions and then hands its leadership over. */
    @Override
    public void close() {
        member.stop();
    }
}
