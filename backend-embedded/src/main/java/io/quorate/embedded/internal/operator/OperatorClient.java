package io.quorate.embedded.internal.operator;

import static io.quorate.embedded.internal.operator.OperatorFile.SECRET_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.SessionId;
import io.quorate.embedded.internal.operator.OperatorRequest.Kind;
import io.quorate.spi.BackendView;
import io.quorate.spi.OpenSession;
import io.quorate.spi.kit.ViewText;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.Socket;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Sends the commands that ZooKeeper's protocol lacks to the member that has written a file. Each call blocks, uses a
 * connection of its own, and fails unless that member answers. Thread-safe.
 */
public record OperatorClient(OperatorFile file) {

    /** Ends a complete answer. */
    static final String END = "\n\0";

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Returns all members as this one sees them. This needs no quorum. */
    public BackendView describe() throws IOException {
        return ViewText.parse(ask(Kind.DESCRIBE, 0, TIMEOUT))
                .orElseThrow(() -> new IOException("the member sent no description"));
    }

    public List<OpenSession> sessions() throws IOException {
        return ask(Kind.LIST_SESSIONS, 0, TIMEOUT)
                .lines()
                .map(OperatorClient::parse)
                .toList();
    }

    public void endSession(SessionId session) throws IOException {
        ask(Kind.END_SESSION, session.value(), OperatorPort.COMMAND_TIMEOUT.plus(TIMEOUT));
    }

    /** An owner's name has no line break, because {@link OpenSession} escapes it. */
    static String format(OpenSession session) {
        return session.id().value() + " " + session.timeout().orElseThrow().toMillis() + " "
                + session.owner().orElseThrow();
    }

    private static OpenSession parse(String line) {
        String[] parts = line.split(" ", 3);
        return new OpenSession(
                new SessionId(Long.parseLong(parts[0])),
                Optional.of(parts[2]),
                Optional.of(Duration.ofMillis(Long.parseLong(parts[1]))),
                List.of());
    }

    private String ask(Kind kind, long argument, Duration timeout) throws IOException {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(file.address(), (int) TIMEOUT.toMillis());
            socket.getOutputStream().write(new OperatorRequest(kind, argument).encode(file.secret()));
            InputStream input = socket.getInputStream();
            if (!MessageDigest.isEqual(file.proof().toByteArray(), input.readNBytes(SECRET_BYTES))) {
                throw new IOException("the member sent no answer, or another process has its port " + file.port());
            }
            String answer = new String(input.readAllBytes(), UTF_8);
            if (!answer.endsWith(END)) {
                throw new IOException("the member stopped in the middle of its answer");
            }
            return answer.substring(0, answer.length() - END.length());
        }
    }
}
