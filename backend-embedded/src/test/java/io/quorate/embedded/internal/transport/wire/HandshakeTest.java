package io.quorate.embedded.internal.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.transport.AddressBook;
import io.quorate.embedded.internal.transport.BootstrapStatus;
import io.quorate.embedded.internal.transport.security.ClusterKey;
import io.quorate.embedded.internal.transport.tcp.TcpNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two members authenticate each other, or both get a reason. Other clients are refused. */
@Timeout(60)
class HandshakeTest {

    private static final UUID CLUSTER = new UUID(7, 9);
    private static final AddressBook MEMBERS = TcpNode.book(1, 2, 3);

    private final ExecutorService acceptors = Executors.newCachedThreadPool();

    @AfterEach
    void end() {
        acceptors.shutdownNow();
    }

    private static ClusterKey key(int fill) {
        byte[] secret = new byte[32];
        Arrays.fill(secret, (byte) fill);
        return new ClusterKey(secret);
    }

    private static Handshake.Self self(int id) {
        return new Handshake.Self(CLUSTER, id, 100 + id, MEMBERS, () -> BootstrapStatus.NEW);
    }

    private static Handshake member(Handshake.Self self, @Nullable ClusterKey key) {
        return new Handshake(self, key, new SplittableRandom(self.id()));
    }

    /** The results of both ends: a connection or a failure. */
    private record Ends(Object dialer, @Nullable Object acceptor) {
        Refusal refusedBy(Object end) {
            assertThat(end).isInstanceOf(RefusedException.class);
            return ((RefusedException) end).refusal();
        }
    }

    private Ends meet(Handshake dialer, Handshake acceptor) throws Exception {
        return meet(dialer, acceptor, 1, Handshake.Purpose.JOIN, member -> true, peer -> null);
    }

    @SuppressWarnings("try") // An end that fails closes its socket at once, so that the other one notices.
    private Ends meet(
            Handshake dialer,
            Handshake acceptor,
            int target,
            Handshake.Purpose purpose,
            IntPredicate certified,
            Function<LinkIdentity, @Nullable Refusal> admission)
            throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket near = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket far = server.accept()) {
            near.setSoTimeout(20_000);
            far.setSoTimeout(20_000);
            Future<@Nullable Object> accepted = acceptors.submit(() -> {
                try {
                    return acceptor.accept(far.getInputStream(), far.getOutputStream(), certified, () -> {}, admission);
                } catch (IOException e) {
                    far.close();
                    return e;
                }
            });
            Object dialed;
            try {
                dialed = dialer.dial(near.getInputStream(), near.getOutputStream(), target, purpose, member -> true);
            } catch (IOException e) {
                near.close();
                dialed = e;
            }
            return new Ends(dialed, accepted.get(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void membersWithTheSameKeyConnect() throws Exception {
        Ends ends = meet(member(self(2), key(1)), member(self(1), key(1)));
        assertThat(ends.dialer()).isInstanceOf(Handshake.Established.class);
        assertThat(ends.acceptor()).isInstanceOf(Handshake.Established.class);
        LinkIdentity seenByDialer = ((Handshake.Established) ends.dialer()).peer();
        LinkIdentity seenByAcceptor = ((Handshake.Established) Objects.requireNonNull(ends.acceptor())).peer();
        assertThat(seenByDialer.sender()).isEqualTo(1);
        assertThat(seenByDialer.incarnation()).isEqualTo(101);
        assertThat(seenByAcceptor.sender()).isEqualTo(2);
        assertThat(seenByAcceptor.incarnation()).isEqualTo(102);
        assertThat(seenByDialer.connection())
                .isEqualTo(seenByAcceptor.connection())
                .isPositive();
    }

    /** Returns a member of a pretended release. It counts its formats from the present one, which is 0. */
    private static Handshake memberOfRelease(int id, int oldest, int newest) {
        int present = FrameFormat.NEWEST;
        return member(
                new Handshake.Self(
                        CLUSTER, id, 100 + id, MEMBERS, () -> BootstrapStatus.NEW, present + oldest, present + newest),
                key(1));
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "0, 1, 0", "1, 0, 0", "1, 1, 1"})
    void membersUseTheNewestFormatThatBothKnow(int dialer, int acceptor, int common) throws Exception {
        Ends ends = meet(memberOfRelease(2, 0, dialer), memberOfRelease(1, 0, acceptor));
        assertThat(Arrays.asList(ends.dialer(), ends.acceptor()))
                .allSatisfy(end -> assertThat(end)
                        .isInstanceOfSatisfying(
                                Handshake.Established.class,
                                connection -> assertThat(connection.format()).isEqualTo(FrameFormat.NEWEST + common)));
    }

    @ParameterizedTest
    @CsvSource({"0, -1", "-1, 0", "0, 1", "1, 0"})
    void membersWithoutACommonFormatBothGetTheReason(int dialer, int acceptor) throws Exception {
        Ends ends = meet(memberOfRelease(2, dialer, dialer), memberOfRelease(1, acceptor, acceptor));
        Object acceptorsEnd = Objects.requireNonNull(ends.acceptor());
        assertThat(ends.refusedBy(ends.dialer())).isEqualTo(Refusal.FORMAT);
        assertThat(ends.refusedBy(acceptorsEnd)).isEqualTo(Refusal.FORMAT);
        assertThat((Exception) (dialer < acceptor ? ends.dialer() : acceptorsEnd))
                .hasMessageContaining("this member runs a release that is too old");
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 1", "1, 0", "1, 1"})
    void membersOfDifferentReleasesUnderstandEachOther(int first, int second) throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket near = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket far = server.accept()) {
            Future<Long> heard = acceptors.submit(() -> greet(Objects.requireNonNull(memberOfRelease(1, 0, first)
                    .accept(far.getInputStream(), far.getOutputStream(), member -> true, () -> {}, peer -> null))));
            long answer = greet(memberOfRelease(2, 0, second)
                    .dial(near.getInputStream(), near.getOutputStream(), 1, Handshake.Purpose.JOIN, member -> true));
            assertThat(answer).isEqualTo(101);
            assertThat(heard.get(30, TimeUnit.SECONDS)).isEqualTo(102);
        }
    }

    /** Sends the number that the other end knows, and returns the one that it sends. */
    private static long greet(Handshake.Established connection) throws IOException {
        long theirs = connection.peer().incarnation();
        connection.writer().write(PeerMessageCodec.PING, theirs == 101 ? 102 : 101, new byte[0], 0, 0);
        connection.writer().flush();
        return connection.reader().read(0).epoch();
    }

    @Test
    void memberWithAnotherKeyIsRefusedByEitherEnd() throws Exception {
        // The acceptor proves its key first, so the dialer detects the difference.
        Ends ends = meet(member(self(2), key(1)), member(self(1), key(2)));
        assertThat(ends.refusedBy(ends.dialer())).isEqualTo(Refusal.PROOF);
        assertThat(ends.acceptor()).isInstanceOf(IOException.class);
        // If the dialer does not check the proof, the acceptor detects it.
        Ends careless = meet(member(self(2), null), member(self(1), key(2)));
        assertThat(careless.refusedBy(careless.dialer())).isEqualTo(Refusal.PROOF);
        assertThat(careless.acceptor())
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.refusal()).isEqualTo(Refusal.PROOF));
        // An acceptor without a key proves nothing to the dialer.
        Ends silent = meet(member(self(2), key(1)), member(self(1), null));
        assertThat(silent.refusedBy(silent.dialer())).isEqualTo(Refusal.PROOF);
    }

    @Test
    void memberOfAnotherClusterIsRefusedAndBothEndsGetTheIds() throws Exception {
        UUID other = new UUID(8, 8);
        Handshake stranger = member(new Handshake.Self(other, 2, 1, MEMBERS, () -> BootstrapStatus.NEW), key(1));
        Ends ends = meet(stranger, member(self(1), key(1)));
        for (Object end : new Object[] {ends.dialer(), Objects.requireNonNull(ends.acceptor())}) {
            assertThat(end)
                    .isInstanceOfSatisfying(
                            FrameException.class, e -> assertThat(e.reason()).isEqualTo(FrameException.Reason.CLUSTER));
            assertThat(((IOException) end).getMessage())
                    .contains(CLUSTER.toString())
                    .contains(other.toString());
        }
    }

    @Test
    void unknownMemberIsRefused() throws Exception {
        Handshake.Self nobody = new Handshake.Self(CLUSTER, 9, 1, MEMBERS, () -> BootstrapStatus.NEW);
        Ends ends = meet(member(nobody, key(1)), member(self(1), key(1)));
        assertThat(ends.refusedBy(ends.dialer())).isEqualTo(Refusal.UNKNOWN_MEMBER);
        Ends same = meet(member(self(1), key(1)), member(self(1), key(1)));
        assertThat(same.refusedBy(same.dialer())).isEqualTo(Refusal.UNKNOWN_MEMBER);
    }

    @Test
    void memberWithAnotherListIsRefused() throws Exception {
        Handshake.Self five = new Handshake.Self(CLUSTER, 2, 1, TcpNode.book(1, 2, 3, 4, 5), () -> BootstrapStatus.NEW);
        Ends ends = meet(member(five, key(1)), member(self(1), key(1)));
        assertThat(ends.refusedBy(ends.dialer())).isEqualTo(Refusal.MEMBER_LIST);
    }

    @Test
    void memberAtTheAddressOfAnotherIsDetected() throws Exception {
        Ends ends = meet(
                member(self(3), key(1)),
                member(self(1), key(1)),
                2,
                Handshake.Purpose.JOIN,
                member -> true,
                peer -> null);
        assertThat(ends.refusedBy(ends.dialer())).isEqualTo(Refusal.WRONG_TARGET);
    }

    @Test
    void certificateOfAnotherMemberIsRefused() throws Exception {
        Ends ends = meet(
                member(self(2), null),
                member(self(1), null),
                1,
                Handshake.Purpose.JOIN,
                member -> member == 3,
                peer -> null);
        assertThat(ends.refusedBy(ends.dialer())).isEqualTo(Refusal.CERTIFICATE);
    }

    @Test
    void dialerGetsTheReasonOfARefusal() throws Exception {
        for (Refusal refusal : new Refusal[] {Refusal.NOT_READY, Refusal.DUPLICATE, Refusal.OUTDATED}) {
            Ends ends = meet(
                    member(self(2), key(1)),
                    member(self(1), key(1)),
                    1,
                    Handshake.Purpose.JOIN,
                    member -> true,
                    peer -> refusal);
            assertThat(ends.refusedBy(ends.dialer())).isEqualTo(refusal);
        }
    }

    @Test
    void probeReturnsTheBootstrapStatus() throws Exception {
        for (BootstrapStatus bootstrapStatus : BootstrapStatus.values()) {
            Handshake.Self asked = new Handshake.Self(CLUSTER, 1, 1, MEMBERS, () -> bootstrapStatus);
            Ends ends = meet(
                    member(self(2), key(1)),
                    member(asked, key(1)),
                    1,
                    Handshake.Purpose.PROBE,
                    member -> true,
                    peer -> null);
            assertThat(((Handshake.Established) ends.dialer()).bootstrapStatus())
                    .isEqualTo(bootstrapStatus);
            assertThat(ends.acceptor()).isNull();
        }
    }

    /** An attacker who has recorded the messages of a member cannot use them again. */
    @Test
    void recordedHandshakeCannotBeReplayed() throws Exception {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket near = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket far = server.accept()) {
            Handshake acceptor = member(self(1), key(1));
            Future<@Nullable Object> accepted = acceptors.submit(() -> acceptor.accept(
                    far.getInputStream(), far.getOutputStream(), member -> true, () -> {}, peer -> null));
            OutputStream recording = new OutputStream() {
                @Override
                public void write(int b) throws IOException {
                    said.write(b);
                    near.getOutputStream().write(b);
                }
            };
            member(self(2), key(1)).dial(near.getInputStream(), recording, 1, Handshake.Purpose.JOIN, member -> true);
            assertThat(accepted.get(30, TimeUnit.SECONDS)).isNotNull();
        }
        Handshake later = new Handshake(self(1), key(1), new SplittableRandom(77));
        assertThat(acceptedOrRefused(later, said.toByteArray()))
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.refusal()).isEqualTo(Refusal.PROOF));
    }

    private static @Nullable Object acceptedOrRefused(Handshake acceptor, byte[] input) {
        try {
            return acceptor.accept(
                    new ByteArrayInputStream(input),
                    new ByteArrayOutputStream(),
                    member -> true,
                    () -> {},
                    peer -> null);
        } catch (IOException e) {
            return e;
        }
    }

    @Test
    void tooLongGreetingIsRefusedUnread() {
        byte[] frame = FrameTest.frame(new LinkIdentity(CLUSTER, 2, 5, 5), Handshake.HELLO, 0, new byte[4097]);
        assertThat(acceptedOrRefused(member(self(1), key(1)), frame))
                .isInstanceOfSatisfying(
                        FrameException.class, e -> assertThat(e.reason()).isEqualTo(FrameException.Reason.TOO_LONG));
    }

    @Test
    void messageBeforeTheGreetingIsRefused() {
        byte[] frame = FrameTest.frame(new LinkIdentity(CLUSTER, 2, 5, 5), PeerMessageCodec.ROOM, 0);
        assertThat(acceptedOrRefused(member(self(1), key(1)), frame))
                .isInstanceOfSatisfying(
                        FrameException.class,
                        e -> assertThat(e.reason()).isEqualTo(FrameException.Reason.OUT_OF_PLACE));
    }
}
