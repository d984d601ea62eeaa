package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.zookeeper.PausingEnsemble;
import io.quorate.embedded.internal.zookeeper.PortServer;
import io.quorate.embedded.internal.zookeeper.PortSettings;
import io.quorate.embedded.internal.zookeeper.ServedEnsemble;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The port as a socket sees it. How it compares with ZooKeeper is tested with the other backend. */
final class ZooKeeperPortTest {

    private static final int HANDSHAKE_BYTES = 44;

    private static final int EXISTS = 3;
    private static final int GET_DATA = 4;
    private static final int SET_DATA = 5;
    private static final int MULTI_READ = 22;
    private static final int CLOSE_SESSION = -11;

    /** The bytes of a large node. */
    private static final int LARGE = 500_000;

    private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
    private final ZooKeeperPort port = ensemble.openZooKeeperPort();

    @AfterEach
    void close() {
        ensemble.close();
    }

    private Socket connect() throws IOException {
        return connect(port.connectString());
    }

    private static Socket connect(String connectString) throws IOException {
        String[] address = connectString.split(":", -1);
        Socket socket = new Socket(address[0], Integer.parseInt(address[1]));
        socket.setSoTimeout(10_000);
        return socket;
    }

    /** Sends what the client sends first, and returns the response: protocol, timeout, session, password. */
    private byte[] handshake(Socket socket, long seen, long session, byte[] password, boolean withReadOnly)
            throws IOException {
        ByteBuffer request = ByteBuffer.allocate(4 + HANDSHAKE_BYTES + (withReadOnly ? 1 : 0))
                .putInt(HANDSHAKE_BYTES + (withReadOnly ? 1 : 0))
                .putInt(0)
                .putLong(seen)
                .putInt(4_000)
                .putLong(session)
                .putInt(password.length)
                .put(password);
        socket.getOutputStream().write(request.array());
        DataInputStream input = new DataInputStream(socket.getInputStream());
        byte[] response = new byte[input.readInt()];
        input.readFully(response);
        return response;
    }

    private String answerTo(String sent) throws IOException {
        return answerTo(port.connectString(), sent);
    }

    private static String answerTo(String connectString, String sent) throws IOException {
        try (Socket socket = connect(connectString)) {
            OutputStream output = socket.getOutputStream();
            output.write(sent.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void responseHasTheReadOnlyByteOnlyIfTheRequestHas() throws IOException {
        try (Socket old = connect();
                Socket recent = connect()) {
            assertThat(handshake(old, 0, 0, new byte[16], false)).hasSize(36);
            assertThat(handshake(recent, 0, 0, new byte[16], true)).hasSize(37);
        }
    }

    @Test
    void sessionIsResumedOnlyWithItsPassword() throws IOException {
        try (Socket first = connect();
                Socket thief = connect();
                Socket second = connect()) {
            ByteBuffer opened = ByteBuffer.wrap(handshake(first, 0, 0, new byte[16], false));
            long session = opened.getLong(8);
            byte[] password = new byte[16];
            opened.get(20, password);
            assertThat(opened.getInt(4)).isEqualTo(4_000);
            ByteBuffer refused = ByteBuffer.wrap(handshake(thief, 0, session, new byte[16], false));
            assertThat(refused.getInt(4)).isZero();
            assertThat(thief.getInputStream().read()).isEqualTo(-1);
            ByteBuffer resumed = ByteBuffer.wrap(handshake(second, 0, session, password, false));
            assertThat(resumed).isEqualTo(opened);
            assertThat(first.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void clientOfAnEarlierEnsembleLearnsThatItsSessionHasEnded() throws IOException {
        try (Socket socket = connect()) {
            ByteBuffer refused = ByteBuffer.wrap(handshake(socket, 1L << 33, 1L << 40, new byte[16], false));
            assertThat(refused.getInt(4)).isZero();
        }
    }

    @Test
    void wordsAreAnswered() throws IOException {
        assertThat(answerTo("ruok")).isEqualTo("imok");
        assertThat(answerTo("srvr\n"))
                .startsWith("Zookeeper version: 3.")
                .contains("\nMode: standalone\n", "\nNode count: 4\n", "\nConnections: 1\n");
    }

    @Test
    void garbageEndsTheConnectionAndNothingElse() throws IOException {
        assertThat(answerTo("GET / HTTP/1.1\r\n\r\n")).isEmpty();
        assertThat(answerTo("\0\0\0\3abc")).isEmpty();
        try (Socket socket = connect()) {
            assertThat(handshake(socket, 0, 0, new byte[16], false)).hasSize(36);
            socket.getOutputStream().write(new byte[] {0, 0, 0, 1, 7});
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(answerTo("ruok")).isEqualTo("imok");
    }

    @Test
    void ensembleHasOnePortAtATime() {
        assertThatThrownBy(ensemble::openZooKeeperPort)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("close it first");
        port.close();
        ensemble.openZooKeeperPort().close();
    }

    @Test
    void portNumbersAreThoseOfTheMembers() {
        port.close();
        assertThatThrownBy(() -> ensemble.openZooKeeperPort(0, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("for each of the 1 members");
    }

    @Test
    void messageNamesAPortThatIsInUse() {
        int taken = Integer.parseInt(port.connectString().split(":", -1)[1]);
        try (EmbeddedEnsemble other = EmbeddedEnsemble.inMemory(1)) {
            assertThatThrownBy(() -> other.openZooKeeperPort(taken))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("port " + taken);
        }
    }

    @Test
    void clientsAreTurnedAwayUntilTheEnsembleIsStarted() throws IOException {
        try (EmbeddedEnsemble other = EmbeddedEnsemble.inMemory(1);
                ZooKeeperPort early = other.openZooKeeperPort()) {
            assertThat(answerTo(early.connectString(), "ruok")).isEmpty();
            other.start();
            assertThat(answerTo(early.connectString(), "ruok")).isEqualTo("imok");
        }
    }

    @Test
    void pausedMemberAnswersAfterThePause() throws IOException {
        try (EmbeddedEnsemble three = EmbeddedEnsemble.inMemory(3).start();
                ZooKeeperPort ports = three.openZooKeeperPort()) {
            int paused = three.leader().orElseThrow();
            try (Socket before = connect(ports.connectString(paused));
                    Socket during = connect(ports.connectString(paused))) {
                assertThat(handshake(before, 0, 0, new byte[16], false)).hasSize(36);
                three.host().setPaused(paused, true);
                ping(before);
                during.getOutputStream().write("ruok".getBytes(StandardCharsets.US_ASCII));
                // One thread reads for all members, so what was sent before this has arrived.
                assertThat(answerTo(ports.connectString(paused % 3 + 1), "ruok"))
                        .isEqualTo("imok");
                assertThat(before.getInputStream().available()).isZero();
                three.host().setPaused(paused, false);
                assertThat(new DataInputStream(before.getInputStream()).readInt())
                        .isEqualTo(16);
                assertThat(during.getInputStream().readAllBytes()).asString().isEqualTo("imok");
            }
        }
    }

    /** ZooKeeper's own client does so, and {@code echo srvr | nc -N}. */
    @ParameterizedTest
    @ValueSource(strings = {"ruok", "isro", "srvr", "srvr\n", "stat", "dump", "mntr", "wchs", "envi", "kill"})
    void clientThatEndsItsOutputAfterAWordGetsTheAnswerOfABusyMember(String word) throws IOException {
        try (EmbeddedEnsemble three = EmbeddedEnsemble.inMemory(3).start();
                ZooKeeperPort ports = three.openZooKeeperPort();
                Socket socket = connect(ports.connectString(1))) {
            three.host().setPaused(1, true);
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            socket.shutdownOutput();
            // One thread reads for all members. It needs one round for the word, and one for the end.
            for (int round = 0; round < 2; round++) {
                assertThat(answerTo(ports.connectString(2), "ruok")).isEqualTo("imok");
            }
            three.host().setPaused(1, false);
            assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
        }
    }

    private static ByteBuffer request(int xid, int type, ByteBuffer body) {
        return ByteBuffer.allocate(12 + body.remaining())
                .putInt(8 + body.remaining())
                .putInt(xid)
                .putInt(type)
                .put(body)
                .flip();
    }

    /** Returns the body of a request for the data of a node, without a watch. */
    private static ByteBuffer dataOf(String path) {
        return ByteBuffer.allocate(4 + path.length() + 1)
                .putInt(path.length())
                .put(path.getBytes(StandardCharsets.US_ASCII))
                .put((byte) 0)
                .flip();
    }

    private void createLargeNode() throws Exception {
        try (Session session =
                ensemble.backend().open(SessionOptions.builder("test").build()).get(60, TimeUnit.SECONDS)) {
            Commit creation = Commit.builder()
                    .create(Key.of("/large"), Bytes.of(new byte[LARGE]))
                    .build();
            assertThat(session.commit(creation).get(60, TimeUnit.SECONDS).revision())
                    .isPositive();
        }
    }

    @Test
    void repliesAreWrittenOnlyAsFastAsTheClientReads() throws Exception {
        createLargeNode();
        int reads = 100;
        ByteBuffer requests = ByteBuffer.allocate(10_000);
        for (int xid = 1; xid <= reads; xid++) {
            requests.put(request(xid, GET_DATA, dataOf("/large")));
        }
        requests.put(request(reads + 1, CLOSE_SESSION, ByteBuffer.allocate(0)));
        try (Socket socket = connect()) {
            assertThat(handshake(socket, 0, 0, new byte[16], false)).hasSize(36);
            socket.getOutputStream().write(requests.array(), 0, requests.position());
            // One thread reads in the order of arrival.
            String figures = answerTo("mntr");
            Matcher sent = Pattern.compile("zk_packets_sent\t(\\d+)").matcher(figures);
            assertThat(sent.find()).as(figures).isTrue();
            assertThat(Integer.parseInt(sent.group(1))).isLessThan(reads / 2);
            DataInputStream input = new DataInputStream(socket.getInputStream());
            for (int xid = 1; xid <= reads + 1; xid++) {
                ByteBuffer reply = ByteBuffer.wrap(input.readNBytes(input.readInt()));
                assertThat(reply.getInt()).isEqualTo(xid);
                assertThat(reply.getInt(12)).isZero();
                assertThat(reply.capacity() > LARGE).isEqualTo(xid <= reads);
            }
            assertThat(input.read()).isEqualTo(-1);
        }
    }

    @Test
    void multipleReadWithATooLongReplyFails() throws Exception {
        createLargeNode();
        ByteBuffer items = ByteBuffer.allocate(10_000);
        for (int i = 0; i < 100; i++) {
            items.putInt(GET_DATA).put((byte) 0).putInt(-1).put(dataOf("/large"));
        }
        items.putInt(-1).put((byte) 1).putInt(-1).flip();
        try (Socket socket = connect()) {
            assertThat(handshake(socket, 0, 0, new byte[16], false)).hasSize(36);
            socket.getOutputStream().write(request(1, MULTI_READ, items).array());
            DataInputStream input = new DataInputStream(socket.getInputStream());
            ByteBuffer reply = ByteBuffer.wrap(input.readNBytes(input.readInt()));
            assertThat(reply.getInt(12)).as("the error").isEqualTo(-5);
            assertThat(reply.capacity()).isEqualTo(16);
        }
    }

    @Test
    void clientIsNotReadWhileItsSessionOpens() throws Exception {
        EnsembleOptions options = EnsembleOptions.builder(3)
                .electionTimeout(Duration.ofSeconds(30))
                .build();
        try (EmbeddedEnsemble three = EmbeddedEnsemble.of(options).start();
                ZooKeeperPort ports = three.openZooKeeperPort()) {
            int leader = three.leader().orElseThrow();
            String[] address = ports.connectString(leader).split(":", -1);
            // Without the others, the leader cannot open a session.
            three.host().setPaused(leader % 3 + 1, true);
            three.host().setPaused((leader + 1) % 3 + 1, true);
            int most = 100 << 20;
            long sent = 0;
            try (SocketChannel channel =
                    SocketChannel.open(new InetSocketAddress(address[0], Integer.parseInt(address[1])))) {
                channel.write(
                        ByteBuffer.allocate(48).putInt(0, 44).putInt(16, 4_000).putInt(28, 16));
                channel.configureBlocking(false);
                ByteBuffer request = request(1, GET_DATA, ByteBuffer.allocate(1_000_000));
                // The thread that answers has read everything else that it was going to read.
                for (int idle = 0; idle < 20 && sent < most; idle++) {
                    assertThat(answerTo(ports.connectString(leader), "ruok")).isEqualTo("imok");
                    for (int count = channel.write(request); count > 0; count = channel.write(request)) {
                        sent += count;
                        idle = 0;
                        if (!request.hasRemaining()) {
                            request.rewind();
                        }
                    }
                }
            }
            assertThat(sent).isLessThan(most);
        }
    }

    private static void ping(Socket socket) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(12).putInt(8).putInt(-2).putInt(11).array());
    }

    @Test
    void pipelinedReadDoesNotShowALaterWrite() throws Exception {
        assertPipelinedReadsShowNoLaterWrite(port.connectString());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void pausesOfTheProcessDoNotCloseAClientThatPipelines(long seed) throws Exception {
        port.close();
        Random random = new Random(seed);
        ServedEnsemble pausing = PausingEnsemble.of(ensemble.host(), () -> random.nextInt(20) == 0);
        try (PortServer server = PortServer.open(pausing, PortSettings.DEFAULT, List.of(0), new Random(seed))) {
            assertPipelinedReadsShowNoLaterWrite(ZooKeeperPort.connectString(server.addresses()));
        }
    }

    /**
     * The replies are far larger than the allowance of a connection, so most reads wait while later writes have
     * arrived.
     */
    private void assertPipelinedReadsShowNoLaterWrite(String connectString) throws Exception {
        createLargeNode();
        int pairs = 60;
        ByteBuffer requests = ByteBuffer.allocate(20_000);
        for (int i = 0; i < pairs; i++) {
            ByteBuffer update = ByteBuffer.allocate(13)
                    .putInt(1)
                    .put((byte) '/')
                    .putInt(0)
                    .putInt(-1)
                    .flip();
            requests.put(request(1, SET_DATA, update));
            requests.put(request(2, GET_DATA, dataOf(i % 2 == 0 ? "/large" : "/")));
            requests.put(request(3, EXISTS, dataOf("/")));
        }
        try (Socket socket = connect(connectString)) {
            assertThat(handshake(socket, 0, 0, new byte[16], false)).hasSize(36);
            socket.getOutputStream().write(requests.array(), 0, requests.position());
            assertThat(answerTo(connectString, "ruok")).isEqualTo("imok");
            DataInputStream input = new DataInputStream(socket.getInputStream());
            for (int version = 1; version <= pairs; version++) {
                input.skipNBytes(input.readInt());
                input.skipNBytes(input.readInt());
                // The version follows the header and four longs.
                assertThat(ByteBuffer.wrap(input.readNBytes(input.readInt())).getInt(48))
                        .isEqualTo(version);
            }
        }
    }
}
