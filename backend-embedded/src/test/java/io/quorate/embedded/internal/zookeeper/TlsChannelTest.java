package io.quorate.embedded.internal.zookeeper;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TlsChannelTest {

    private static final byte[] HANDSHAKE_OF_TLS_1_2 = {22, 3, 3};

    /** Java waits for records of up to twice the standard's size, but they do not fit into the channel's buffer. */
    @ParameterizedTest
    @ValueSource(ints = {16_705, 17_500, 33_000})
    void oversizedRecordIsRefused(int length) throws Exception {
        ByteBuffer record = ByteBuffer.allocate(5 + length).put(HANDSHAKE_OF_TLS_1_2);

        assertThatThrownBy(() -> readAll(record.putShort((short) length).array()))
                .isInstanceOf(MalformedDataException.class)
                .hasMessageContaining("record");
    }

    /** Reads what a client sends before it leaves. Each read blocks until a byte arrives, so it must make progress. */
    private static void readAll(byte[] sent) throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(false);
        try (ServerSocketChannel port =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                SocketChannel client = SocketChannel.open(port.getLocalAddress());
                SocketChannel accepted = port.accept()) {
            client.write(ByteBuffer.wrap(sent));
            client.shutdownOutput();
            TlsChannel channel = new TlsChannel(accepted, engine);
            ByteBuffer target = ByteBuffer.allocate(64 << 10);
            for (int reads = 0; channel.read(target) >= 0; reads++) {
                if (reads > sent.length) {
                    throw new IOException("the channel reads without progress");
                }
            }
        }
    }
}
