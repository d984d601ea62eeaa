package io.quorate.embedded;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.embedded.internal.operator.OperatorClient;
import io.quorate.embedded.internal.operator.OperatorFile;
import io.quorate.support.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A client without the secret gets nothing from the operator's port, and costs the member next to nothing. */
final class OperatorPortTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final MemberOptions options;
    private final EnsembleMember member;
    private final OperatorFile file;

    OperatorPortTest(@TempDir Path directory) throws IOException, InterruptedException {
        Path key = Files.writeString(Files.createTempFile(directory, "key", ""), "5a".repeat(32));
        options = MemberOptions.load(Files.write(
                directory.resolve("member.properties"),
                List.of(
                        "cluster=shop",
                        "member=1",
                        "member.1=127.0.0.1:" + FreePorts.find(1).get(0),
                        "directory=data",
                        "bootstrap=true",
                        "key.file=" + key.getFileName())));
        member = EnsembleMember.of(options).start();
        assertThat(member.awaitServing(LIMIT)).isTrue();
        file = OperatorFile.read(options.directory());
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(file.address().getAddress(), file.port());
        socket.setSoTimeout((int) LIMIT.toMillis());
        return socket;
    }

    /** Returns the first byte of the answer, or -1 if the member has closed the connection. */
    private static int answerOf(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read();
        } catch (SocketException reset) {
            return -1;
        }
    }

    private int answerTo(byte[] request) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(request);
            return answerOf(socket);
        }
    }

    private static byte[] request(int kind, byte[] password) {
        return ByteBuffer.allocate(48)
                .putInt(44)
                .putInt(kind)
                .putLong(0)
                .putInt(30_000)
                .putLong(0)
                .putInt(16)
                .put(password)
                .array();
    }

    @Test
    void requestWithOneWrongBitGetsNoAnswerAndNoSession() throws IOException {
        for (int bit = 0; bit < 128; bit++) {
            byte[] password = file.secret().toByteArray();
            password[bit / 8] = (byte) (password[bit / 8] ^ (1 << bit % 8));

            assertThat(answerTo(request(bit % 4, password))).as("bit %d", bit).isEqualTo(-1);
        }
        assertThat(new OperatorClient(file).sessions()).isEmpty();

        assertThat(answerTo(request(0, file.secret().toByteArray()))).isZero();
        assertThat(new OperatorClient(file).sessions()).hasSize(1);
    }

    @Test
    void wordsAndNoiseGetNoAnswer() throws IOException {
        for (String word : List.of("ruok", "srvr", "dump", "GET / HTTP/1.1\r\n")) {
            assertThat(answerTo(word.getBytes(US_ASCII))).as(word).isEqualTo(-1);
        }
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 100; i++) {
            byte[] noise = new byte[random.nextInt(48, 2_000)];
            random.nextBytes(noise);
            noise[0] = 0;
            assertThat(answerTo(noise)).isEqualTo(-1);
        }
    }

    @Test
    void silentStrangersAreFewAndKeepNoOperatorOut() throws IOException {
        List<Socket> strangers = new ArrayList<>();
        try {
            for (int i = 0; i < 300; i++) {
                strangers.add(connect());
            }
            assertThat(new OperatorClient(file).describe().cluster()).contains("shop");

            for (Socket displaced : strangers.subList(0, 300 - 64)) {
                assertThat(answerOf(displaced)).isEqualTo(-1);
            }
        } finally {
            for (Socket stranger : strangers) {
                stranger.close();
            }
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the file inherits the access list of its directory")
    void onlyTheOwnerReadsTheFile() throws IOException {
        assertThat(Files.getPosixFilePermissions(options.directory().resolve(OperatorFile.NAME)))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void eachRunHasItsOwnSecrets() throws IOException {
        member.close();
        assertThat(options.directory().resolve(OperatorFile.NAME)).doesNotExist();

        try (EnsembleMember next = EnsembleMember.of(options)) {
            next.start();
            OperatorFile second = OperatorFile.read(options.directory());

            assertThat(List.of(second.secret(), second.proof())).doesNotContain(file.secret(), file.proof());
            await().atMost(LIMIT)
                    .until(() -> new OperatorClient(second).describe().available());
        }
    }
}
