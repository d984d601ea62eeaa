package io.quorate.embedded.internal.transport.wire;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.GoldenFile;
import io.quorate.embedded.internal.transport.AddressBook;
import io.quorate.embedded.internal.transport.BootstrapStatus;
import io.quorate.embedded.internal.transport.ClusterIdentity;
import io.quorate.embedded.internal.transport.security.ClusterKey;
import io.quorate.embedded.internal.transport.tcp.TcpNode;
import io.quorate.embedded.internal.transport.wire.Handshake.Established;
import io.quorate.embedded.internal.transport.wire.Handshake.Purpose;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Members of two releases connect to each other, so the handshake of each format keeps its bytes.
 *
 * <p>Each format has one resource, with one frame a line: the case, the sender, the frame's position, and its bytes.
 */
@Timeout(60)
final class GoldenHandshakeTest {

    private static final String ADVICE = "The handshake of format %d has changed, so members of an earlier release"
            + " could not connect. The change needs a new format version: raise FrameFormat.NEWEST, and keep the old"
            + " bytes for the old format. Never change %s";

    private static final long IDENTITY = 0x8123_4567_89AB_CDEFL;
    private static final ClusterKey KEY =
            new ClusterKey("the key of the frozen handshakes".getBytes(StandardCharsets.US_ASCII));

    /** The state of both members. Together, the states cover each standing and each optional field. */
    private record State(String name, BootstrapStatus status, long identity, long generation, boolean serves) {}

    private static final State SERVING = new State("serving", BootstrapStatus.ESTABLISHED, IDENTITY, 0, true);
    private static final List<State> STATES = List.of(
            new State("empty", BootstrapStatus.UNKNOWN, ClusterIdentity.NONE, 0, false),
            new State("founding", BootstrapStatus.NEW, IDENTITY, 0, false),
            SERVING,
            new State("recovered", BootstrapStatus.ESTABLISHED, IDENTITY, 81_000, true));

    private final ExecutorService acceptors = Executors.newSingleThreadExecutor();

    @AfterEach
    void end() {
        acceptors.shutdownNow();
    }

    static IntStream formats() {
        return IntStream.rangeClosed(FrameFormat.OLDEST, FrameFormat.NEWEST);
    }

    @ParameterizedTest
    @MethodSource("formats")
    void handshakeKeepsTheBytesOfItsFormat(int format) throws Exception {
        List<String> present = new ArrayList<>();
        for (Purpose purpose : Purpose.values()) {
            for (State state : STATES) {
                present.addAll(connect(format, purpose, state, KEY));
                present.addAll(connect(format, purpose, state, null));
            }
        }
        for (Refusal refusal : Refusal.values()) {
            present.add(refuse(format, refusal));
        }

        String name = "transport/handshake-" + format + ".txt";
        List<String> golden =
                GoldenFile.text(name, String.join("\n", present) + "\n").lines().toList();
        assertThat(golden.stream().filter(line -> !present.contains(line)).limit(3))
                .as(ADVICE, format, name)
                .isEmpty();
        if (format == FrameFormat.NEWEST) {
            // An earlier release cannot read a new purpose or a new refusal either.
            assertThat(present.stream().filter(line -> !golden.contains(line)).limit(3))
                    .as(ADVICE, format, name)
                    .isEmpty();
        }
    }

    /** Returns the frames of a successful handshake, and of the operator's command that may follow it. */
    private List<String> connect(int format, Purpose purpose, State state, @Nullable ClusterKey key) throws Exception {
        Wire dialer = new Wire();
        Wire acceptor = new Wire();
        Future<@Nullable Established> accepted = accept(member(1, format, state, key), dialer, acceptor, null);
        Established near = member(2, format, state, key).dial(acceptor.farEnd, dialer, 1, purpose, member -> true);
        Established far = accepted.get();
        if (purpose == Purpose.CHANGE) {
            near.send(Handshake.COMMAND, "command");
            requireNonNull(far).send(Handshake.RESULT, "result");
        }
        String name = purpose + " " + state.name() + (key == null ? " without-key" : " with-key");
        List<String> lines = new ArrayList<>(dialer.lines(name + " dialer"));
        lines.addAll(acceptor.lines(name + " acceptor"));
        return lines;
    }

    /** Returns the frame with which the acceptor refuses an authenticated member. */
    private String refuse(int format, Refusal refusal) throws IOException {
        Wire dialer = new Wire();
        Wire acceptor = new Wire();
        Future<@Nullable Established> accepted = accept(member(1, format, SERVING, KEY), dialer, acceptor, refusal);
        assertThatThrownBy(() ->
                        member(2, format, SERVING, KEY).dial(acceptor.farEnd, dialer, 1, Purpose.JOIN, member -> true))
                .isInstanceOf(RefusedException.class);
        assertThatThrownBy(accepted::get).hasCauseInstanceOf(RefusedException.class);
        List<String> lines = acceptor.lines("REFUSED " + refusal + " acceptor");
        return lines.get(lines.size() - 1);
    }

    private Future<@Nullable Established> accept(
            Handshake member, Wire dialer, Wire acceptor, @Nullable Refusal refusal) {
        return acceptors.<@Nullable Established>submit(
                () -> member.accept(dialer.farEnd, acceptor, peer -> true, () -> {}, peer -> refusal));
    }

    private static Handshake member(int id, int format, State state, @Nullable ClusterKey key) {
        AddressBook members = TcpNode.book(1, 2, 3);
        members.identity().set(state.identity(), state.generation());
        members.identity().setServes(state.serves());
        Handshake.Self self =
                new Handshake.Self(new UUID(7, 9), id, 100 + id, members, state::status, FrameFormat.OLDEST, format);
        return new Handshake(self, key, new FixedRandom(id));
    }

    /** Returns the same nonce and connection number on each JDK. */
    private record FixedRandom(int member) implements RandomGenerator {
        @Override
        public long nextLong() {
            return 0x1122_3344_5566_7788L;
        }

        @Override
        public void nextBytes(byte[] bytes) {
            Arrays.fill(bytes, (byte) (0xA0 + member));
        }
    }

    /** One direction of a connection. Records the frames, each of which ends with a flush. */
    private static final class Wire extends PipedOutputStream {
        final PipedInputStream farEnd = new PipedInputStream(this, FrameFormat.HANDSHAKE_BYTES);
        private final ByteArrayOutputStream frame = new ByteArrayOutputStream();
        private final List<String> frames = new ArrayList<>();

        Wire() throws IOException {}

        @Override
        public void write(int octet) throws IOException {
            write(new byte[] {(byte) octet}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            frame.write(bytes, offset, length);
            super.write(bytes, offset, length);
        }

        @Override
        public synchronized void flush() throws IOException {
            frames.add(HexFormat.of().formatHex(frame.toByteArray()));
            frame.reset();
            super.flush();
        }

        synchronized List<String> lines(String name) {
            return IntStream.range(0, frames.size())
                    .mapToObj(index -> name + " " + (index + 1) + " " + frames.get(index))
                    .toList();
        }
    }
}
