package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Adds TLS to the non-blocking socket of a ZooKeeper client. The port's thread does the handshake and reads. The
 * ensemble's loop writes, and only in answer to a request, so never during the handshake.
 */
final class TlsChannel {

    /** The estimated heap of a channel: two buffers of a packet each, and the engine. */
    static final int HEAP_BYTES = 48 << 10;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final SocketChannel channel;
    private final SSLEngine engine;
    private volatile boolean silent = true;

    // Confined to the port's thread.
    private final ByteBuffer received;
    // Whether the handshake is complete. From then on only the loop encrypts, so no alert is sent.
    private boolean open;

    /**
     * Encrypted bytes that are not sent yet. The port's thread uses it during the handshake, and the ensemble's loop
     * afterwards.
     */
    private final ByteBuffer encrypted;

    TlsChannel(SocketChannel channel, SSLEngine engine) throws SSLException {
        this.channel = channel;
        this.engine = engine;
        int bytes = engine.getSession().getPacketBufferSize();
        this.received = ByteBuffer.allocate(bytes);
        this.encrypted = ByteBuffer.allocate(bytes).limit(0);
        engine.beginHandshake();
    }

    /** Returns the subject of the certificate that the client has shown, after the handshake. */
    String subject() throws SSLPeerUnverifiedException {
        X509Certificate certificate = (X509Certificate) engine.getSession().getPeerCertificates()[0];
        return certificate.getSubjectX500Principal().getName();
    }

    /** Returns whether no byte has arrived yet. Any thread may call this. */
    boolean isSilent() {
        return silent;
    }

    // ---- the port's thread

    /**
     * Reads as a socket does. The end of the TLS stream counts as the end, even if the socket stays open.
     *
     * @param target has room for a whole packet
     * @throws MalformedDataException if the client does not speak TLS, or shows no certificate that is trusted
     */
    int read(ByteBuffer target) throws IOException {
        int before = target.position();
        int count = channel.read(received);
        if (silent && count > 0) {
            silent = false;
        }
        received.flip();
        try {
            while (advance(target)) {
                // One read may bring several packets, and the selector does not know of those that are left.
            }
            if (received.remaining() == received.capacity()) {
                // No read could make progress, but the selector would report this socket again and again.
                throw new SSLException("a record is larger than " + received.capacity() + " bytes");
            }
        } catch (SSLException e) {
            if (!open) {
                sendAlert();
            }
            throw new MalformedDataException("no TLS connection was established: " + e.getMessage(), e);
        }
        received.compact();
        int decrypted = target.position() - before;
        return decrypted == 0 && (count < 0 || engine.isInboundDone()) ? -1 : decrypted;
    }

    /** Does the next step, and returns whether there may be another one. */
    private boolean advance(ByteBuffer target) throws IOException {
        HandshakeStatus status = engine.getHandshakeStatus();
        if (status == HandshakeStatus.NEED_TASK) {
            // Signatures take about a millisecond. Here they do not keep the members waiting.
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
                task.run();
            }
            return true;
        } else if (status == HandshakeStatus.NEED_WRAP && !open) {
            shakeHands();
            return !engine.isOutboundDone();
        }
        open |= status == HandshakeStatus.NOT_HANDSHAKING;
        SSLEngineResult result = engine.unwrap(received, target);
        return result.getStatus() == SSLEngineResult.Status.OK
                && (result.bytesConsumed() > 0 || result.getHandshakeStatus() != status);
    }

    private void shakeHands() throws IOException {
        encrypted.clear();
        engine.wrap(NOTHING, encrypted);
        encrypted.flip();
        if (!flush()) {
            throw new IOException("a client does not read during the handshake");
        }
    }

    private void sendAlert() {
        try {
            shakeHands();
        } catch (IOException e) {
            // The client has left, or learns nothing.
        }
    }

    // ---- the loop

    /**
     * Encrypts some bytes and sends them as far as the socket takes them. Returns how many were taken; none if earlier
     * ones wait.
     */
    int write(ByteBuffer source) throws IOException {
        if (!flush()) {
            return 0;
        }
        encrypted.clear();
        SSLEngineResult result = engine.wrap(source, encrypted);
        encrypted.flip();
        flush();
        if (result.getStatus() == SSLEngineResult.Status.CLOSED && source.hasRemaining()) {
            // Before TLS 1.3, a client that ends its output ends both directions.
            throw new IOException("the client has ended the TLS connection");
        }
        return result.bytesConsumed();
    }

    /** Sends what is encrypted, and returns whether the socket has taken all of it. */
    boolean flush() throws IOException {
        channel.write(encrypted);
        return !encrypted.hasRemaining();
    }

    /** Sends TLS's close_notify, if the socket takes it. */
    void end() throws IOException {
        engine.closeOutbound();
        write(NOTHING);
    }
}
