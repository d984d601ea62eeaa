package io.quorate.remote.internal.session;

import com.google.common.base.Throwables;
import com.google.common.net.HostAndPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.time.Duration;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Exception.SSLContextException;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a server accepts no session. ZooKeeper's client only logs it, so a probe repeats the client's steps.
 *
 * @param finding the server and its state, for a message
 * @param isFinal whether another attempt with the same settings must fail too
 */
record ServerProbe(
        String finding, boolean isFinal, @Nullable Exception cause) {

    private static final int MAX_ANSWER_BYTES = 64;

    /** Connects to a server and sends {@code srvr}. Blocks for up to the timeout in each step. */
    static ServerProbe of(HostAndPort server, ZKClientConfig client, Duration timeout) {
        boolean isSecure = client.getBoolean(ZKClientConfig.SECURE_CLIENT);
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(server.getHost(), server.getPort()), Connection.millis(timeout));
            plain.setSoTimeout(Connection.millis(timeout));
            return new ServerProbe(server + " " + ask(plain, server, client, isSecure), false, null);
        } catch (SSLContextException | IllegalArgumentException e) {
            return new ServerProbe("the TLS settings cannot be loaded: " + Throwables.getRootCause(e), true, e);
        } catch (SSLException e) {
            boolean isUntrusted = Throwables.getCausalChain(e).stream()
                    .anyMatch(each ->
                            each instanceof CertPathBuilderException || each instanceof CertPathValidatorException);
            return new ServerProbe(server + " fails the TLS handshake: " + e.getMessage(), isUntrusted, e);
        } catch (UnknownHostException e) {
            return new ServerProbe(server + " has an unknown host name", false, e);
        } catch (SocketTimeoutException e) {
            return new ServerProbe(server + " does not answer; check the network and the server's process", false, e);
        } catch (IOException e) {
            return new ServerProbe(
                    server + " cannot be reached (" + e.getMessage() + "); check that it runs", false, e);
        }
    }

    private static String ask(Socket plain, HostAndPort server, ZKClientConfig client, boolean isSecure)
            throws IOException, SSLContextException {
        try (Socket socket = isSecure ? secured(plain, server, client) : plain) {
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            String answer = new String(socket.getInputStream().readNBytes(MAX_ANSWER_BYTES), StandardCharsets.US_ASCII);
            if (answer.contains("not currently serving")) {
                return "runs, but has no quorum";
            }
            // A server that forbids the command repeats its name.
            return answer.startsWith("Zookeeper version") || answer.startsWith("srvr")
                    ? "runs, but has accepted no session; its writes may be slow, or see the log of ZooKeeper's client"
                    : closed(isSecure);
        } catch (SocketException reset) {
            return closed(isSecure);
        }
    }

    private static String closed(boolean isSecure) {
        return "does not answer as a ZooKeeper server; check the port, maxClientCnxns, and whether it "
                + (isSecure
                        ? "uses TLS and trusts this client's certificate"
                        : "expects TLS or is another user's quorate serve without --all-users");
    }

    private static Socket secured(Socket plain, HostAndPort server, ZKClientConfig client)
            throws IOException, SSLContextException {
        try (ClientX509Util tls = new ClientX509Util()) {
            SSLSocket socket = (SSLSocket) tls.createSSLContext(client)
                    .getSocketFactory()
                    .createSocket(plain, server.getHost(), server.getPort(), true);
            if (client.getBoolean(tls.getSslHostnameVerificationEnabledProperty(), true)) {
                SSLParameters parameters = socket.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                socket.setSSLParameters(parameters);
            }
            return socket;
        }
    }
}
