package io.quorate.embedded;

import static io.quorate.embedded.CertificateDraft.authority;
import static io.quorate.embedded.CertificateDraft.leaf;
import static io.quorate.embedded.TestCertificates.pem;
import static io.quorate.embedded.TestCertificates.withSecurity;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.security.TlsFiles;
import io.quorate.embedded.internal.transport.security.TlsSecurity;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.DSAPublicKeySpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A stranger shows hostile certificates to each end of TLS that a member has. The tests count verifications instead of
 * measuring time.
 */
@Gate
@Isolated("The recorder sees the verifications of the whole JVM")
final class HostileTlsTest {

    private static final String AUTHORITY = "authority";
    private static final String OTHER_MEMBER = "member-2.example";
    private static final Map<Integer, String> PRINCIPALS = Map.of(1, "member-1.example", 2, OTHER_MEMBER);

    /** The longest chain that Java reads from a server. */
    private static final int LONGEST_CHAIN = 10;

    /** The stranger verifies the member's handshake, and Java and the member each verify up to two certificates. */
    private static final int MOST_VERIFICATIONS = 5;

    private enum End {
        MEMBER_PORT,
        CLIENT_PORT,
        DIALER
    }

    private final KeyPair authorityKeys = generate("EC");
    private final KeyPair memberKeys = generate("EC");
    private final KeyPair clientKeys = generate("EC");
    private final KeyPair strangerKeys = generate("EC");
    private final X509Certificate trusted;
    private final TlsFiles files;
    private final MemberTrio trio;
    private final TlsSecurity dialer;
    private final VerificationRecorder verifications = VerificationRecorder.install();

    HostileTlsTest(@TempDir Path directory) throws Exception {
        trusted = authority(AUTHORITY, authorityKeys.getPublic(), AUTHORITY).signedBy(authorityKeys.getPrivate());
        X509Certificate own = signed(leaf("member-1.example", memberKeys.getPublic(), AUTHORITY));
        files = new TlsFiles(
                Files.writeString(directory.resolve("tls.crt"), pem("CERTIFICATE", own.getEncoded())),
                TestCertificates.key(
                        directory.resolve("tls.key"),
                        pem("PRIVATE KEY", memberKeys.getPrivate().getEncoded())),
                Files.writeString(directory.resolve("ca.crt"), pem("CERTIFICATE", trusted.getEncoded())));
        trio = new MemberTrio(directory, 2);
        MemberSecurity security =
                new MemberSecurity.MutualTls(files.certificate(), files.privateKey(), files.trusted(), PRINCIPALS);
        trio.start(withSecurity(trio.config(1), security).toBuilder()
                .zooKeeperTlsAddress("127.0.0.1:0")
                .build());
        dialer = new TlsSecurity(files, PRINCIPALS, 1, new SecureRandom(), System::currentTimeMillis);
        dialer.open();
    }

    @AfterEach
    void close() {
        verifications.close();
        trio.close();
    }

    @Full
    @ParameterizedTest
    @EnumSource
    void onlyKeysThatAnAuthorityVouchesForAreUsed(End end) throws Exception {
        X509Certificate fresh = signed(leaf("client", clientKeys.getPublic(), AUTHORITY));
        fresh.verify(authorityKeys.getPublic());
        assertThat(verifications.take()).as("the recorder works").contains(authorityKeys.getPublic());

        for (PublicKey key : hostileKeys()) {
            for (var chain : hostileChains(key).entrySet()) {
                for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
                    verifications.take();
                    showAndAwaitRefusal(end, protocol, chain.getValue());
                    List<PublicKey> keys = verifications.take();

                    assertThat(keys)
                            .as("%s, with %s over %s", chain.getKey(), key.getAlgorithm(), protocol)
                            .isSubsetOf(authorityKeys.getPublic(), memberKeys.getPublic(), clientKeys.getPublic())
                            .hasSizeLessThanOrEqualTo(MOST_VERIFICATIONS);
                }
            }
        }
    }

    /** Certificates are public, so a stranger can append its own to that of a member. */
    @Test
    void forgedCertificateRaisesNoAlert() throws Exception {
        for (List<X509Certificate> chain :
                hostileChains(strangerKeys.getPublic()).values()) {
            showAndAwaitRefusal(End.DIALER, "TLSv1.3", chain);

            assertThat(dialer.alert()).isEmpty();
        }
    }

    @Test
    void expiredIntermediateCertificateIsNamed() throws Exception {
        KeyPair intermediate = generate("EC");
        List<X509Certificate> chain = List.of(
                leaf(OTHER_MEMBER, strangerKeys.getPublic(), "intermediate").signedBy(intermediate.getPrivate()),
                signed(authority("intermediate", intermediate.getPublic(), AUTHORITY)
                        .expired()));

        showAndAwaitRefusal(End.DIALER, "TLSv1.3", chain);

        assertThat(dialer.alert().orElse("")).startsWith("member 2 needs a new certificate: CN=intermediate expired");
    }

    private static List<PublicKey> hostileKeys() throws GeneralSecurityException {
        // One verification with this key would take minutes.
        BigInteger huge = BigInteger.ONE.shiftLeft(120_000).subtract(BigInteger.ONE);
        DSAPublicKeySpec hugeKey =
                new DSAPublicKeySpec(BigInteger.TWO, huge, huge.subtract(BigInteger.TWO), BigInteger.TWO);
        return List.of(
                generate("EC").getPublic(),
                generate("RSA").getPublic(),
                generate("Ed25519").getPublic(),
                generate("DSA").getPublic(),
                KeyFactory.getInstance("DSA").generatePublic(hugeKey));
    }

    /** Returns chains in which a member's certificate claims a signature by the key, each with its description. */
    private Map<String, List<X509Certificate>> hostileChains(PublicKey key) throws GeneralSecurityException {
        X509Certificate first =
                leaf(OTHER_MEMBER, strangerKeys.getPublic(), "x").forgedFor(key);
        X509Certificate selfSigned = authority("x", key, "x").forgedFor(key);
        X509Certificate forged = authority("x", key, AUTHORITY).expired().forgedFor(authorityKeys.getPublic());
        X509Certificate twin = authority(AUTHORITY, key, AUTHORITY).expired().forgedFor(key);
        Map<String, List<X509Certificate>> chains = new LinkedHashMap<>();
        chains.put("an unknown issuer", List.of(first, selfSigned));
        chains.put("an unknown issuer before the real authority", List.of(first, selfSigned, trusted));
        chains.put("a forged intermediate", List.of(first, forged));
        chains.put("a forged intermediate before the real authority", List.of(first, forged, trusted));
        chains.put(
                "an issuer with the authority's name",
                List.of(leaf(OTHER_MEMBER, strangerKeys.getPublic(), AUTHORITY).forgedFor(key), twin));
        chains.put(
                "an intermediate that a mere client has signed",
                List.of(
                        first,
                        authority("x", key, "client").signedBy(clientKeys.getPrivate()),
                        signed(leaf("client", clientKeys.getPublic(), AUTHORITY))));
        chains.put(
                "a member's real certificate before a forged one",
                List.of(signed(leaf(OTHER_MEMBER, memberKeys.getPublic(), AUTHORITY)), twin));
        List<X509Certificate> longest = new ArrayList<>(List.of(first));
        while (longest.size() < LONGEST_CHAIN) {
            // Each certificate is new, because Java caches the result of a verification.
            longest.add(authority("x" + longest.size(), key, AUTHORITY).forgedFor(authorityKeys.getPublic()));
        }
        chains.put("the longest chain", longest);
        return chains;
    }

    private X509Certificate signed(CertificateDraft draft) throws GeneralSecurityException {
        return draft.signedBy(authorityKeys.getPrivate());
    }

    private static KeyPair generate(String algorithm) {
        try {
            return KeyPairGenerator.getInstance(algorithm).generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private void showAndAwaitRefusal(End end, String protocol, List<X509Certificate> chain) throws Exception {
        if (end != End.DIALER) {
            try (Socket socket = connect(end)) {
                showAndAwaitRefusal(socket, true, protocol, chain);
            }
            return;
        }
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket dialled = new Socket(port.getInetAddress(), port.getLocalPort());
                Socket accepted = port.accept()) {
            FutureTask<Object> stranger = new FutureTask<>(() -> {
                showAndAwaitRefusal(accepted, false, protocol, chain);
                return accepted;
            });
            new Thread(stranger, "stranger").start();
            assertThatThrownBy(() -> dialer.secure(dialled, false)).isInstanceOf(SSLException.class);
            stranger.get();
        }
    }

    private void showAndAwaitRefusal(Socket socket, boolean isClient, String protocol, List<X509Certificate> chain)
            throws IOException, GeneralSecurityException {
        Stranger stranger = new Stranger(chain, strangerKeys.getPrivate());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {stranger}, new TrustManager[] {stranger}, null);
        try (SSLSocket secured =
                (SSLSocket) context.getSocketFactory().createSocket(socket, "localhost", socket.getPort(), true)) {
            secured.setUseClientMode(isClient);
            secured.setEnabledProtocols(new String[] {protocol});
            // A timeout is neither of these exceptions.
            assertThatThrownBy(() -> secured.getInputStream().read())
                    .isInstanceOfAny(SSLException.class, SocketException.class);
        }
    }

    private Socket connect(End end) throws IOException {
        String address = end == End.MEMBER_PORT
                ? trio.address(1)
                : trio.member(1).zooKeeperAddress().orElseThrow();
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), PeerAddress.parse(address).port());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) MemberTrio.LIMIT.toMillis());
        return socket;
    }

    /** Shows its chain to any peer, and trusts any peer. */
    private record Stranger(List<X509Certificate> chain, PrivateKey key) implements X509KeyManager, X509TrustManager {

        @Override
        public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return "own";
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return "own";
        }

        @Override
        public String @Nullable [] getClientAliases(String type, Principal[] issuers) {
            return null;
        }

        @Override
        public String @Nullable [] getServerAliases(String type, Principal[] issuers) {
            return null;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return chain.toArray(new X509Certificate[0]);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return key;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] shown, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] shown, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
