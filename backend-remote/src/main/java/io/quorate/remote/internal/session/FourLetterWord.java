package io.quorate.remote.internal.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.HostAndPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Exception.SSLContextException;

/**
 * Sends a four-letter word to a server. In most versions, ZooKeeper's own class for this takes the settings for TLS
 * only from system properties.
 */
final class FourLetterWord {

    private static final int MAX_ANSWER_BYTES = 1024 * 1024;

    private FourLetterWord() {}

    /**
     * Waits for the answer, and returns it.
     *
     * @param timeout limits the connecting and each read, also those of the TLS handshake
     */
    static String send(HostAndPort server, String word, ZKClientConfig client, Duration timeout)
            throws IOException, SSLContextException {
        int millis = (int) timeout.toMillis();
        try (Socket socket = socket(client)) {
            socket.setSoTimeout(millis);
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(server.getHost(), server.getPort()), millis);
            socket.getOutputStream().write(word.getBytes(UTF_8));
            return new String(socket.getInputStream().readNBytes(MAX_ANSWER_BYTES), UTF_8);
        }
    }

    private static Socket socket(ZKClientConfig client) throws IOException, SSLContextException {
        if (!client.getBoolean(ZKClientConfig.SECURE_CLIENT)) {
            return new Socket();
        }
        try (ClientX509Util tls = new ClientX509Util()) {
            return tls.createSSLContext(client).getSocketFactory().createSocket();
        }
    }
}
