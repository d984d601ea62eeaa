package io.quorate.embedded.internal.transport.security;

import static io.quorate.internal.Printable.printable;

import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.internal.EscapingLogger;
import java.io.IOException;
import java.net.Socket;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Security by mutual TLS. Both ends show a certificate of a trusted authority, and each certificate belongs to the
 * member whose principal it names. Java decides whether to trust a certificate. This class only maps it to a member.
 *
 * <p>It checks the files before each connection, and reads them again if they have changed. Open connections remain. If
 * the new files are invalid, it raises an alert and keeps the last valid certificates.
 *
 * <p>Call {@link #open} first. Thread-safe, except that only the member's thread may call {@link #learn}. The monitor
 * guards the context, the stamp of the files and the alert.
 */
public final class TlsSecurity implements PeerSecurity {

    private static final Logger log = EscapingLogger.of(TlsSecurity.class);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final TlsFiles files;
    private volatile Map<Integer, String> principals;
    private final int self;
    private final SecureRandom random;
    private final LongSupplier wallMillis;
    private final CertificateExpiry expiry;
    private volatile @Nullable PublicKey ownKey;
    private @Nullable SSLContext context;
    private List<Object> stamp = List.of();
    private Optional<String> invalid = Optional.empty();

    /**
     * Creates the security, and does not read the files yet.
     *
     * @param principals the names in the certificates of all members
     * @param self the member to which the files belong
     * @param wallMillis the clock for the expiry of certificates
     */
    public TlsSecurity(
            TlsFiles files, Map<Integer, String> principals, int self, SecureRandom random, LongSupplier wallMillis) {
        this.files = files;
        this.principals = Map.copyOf(principals);
        this.self = self;
        this.random = random;
        this.wallMillis = wallMillis;
        this.expiry = new CertificateExpiry(wallMillis);
    }

    /** Fails with the name of the invalid file. */
    @Override
    public synchronized void open() throws IOException {
        stamp = files.stamp();
        context = load();
    }

    /** Reads the files, and refuses a certificate that other members would refuse. */
    private SSLContext load() throws IOException {
        TlsFiles.Loaded loaded = files.load(random, Instant.ofEpochMilli(wallMillis.getAsLong()), this::whyRefused);
        PeerCertificate own = PeerCertificate.of(loaded.own().get(0));
        Set<String> names = own.names();
        if (!own.fits(identity(self))) {
            throw new IOException(printable(files.certificate() + " belongs to " + new TreeSet<>(names)
                    + ", and not to member " + self + ", which is " + principals.get(self)
                    + "; configure the file of this member, or correct its certificate"));
        }
        expiry.loaded(self, loaded.own(), loaded.authorities());
        ownKey = own.key();
        return loaded.context();
    }

    /** Returns an explanation if another member's certificate has expired, and otherwise an empty text. */
    private String whyRefused(X509Certificate[] chain) {
        return show(List.of(chain)).stream()
                .flatMap(member -> expiry.expired(member).stream())
                .findFirst()
                .orElse("");
    }

    /**
     * Stores the certificates of another member, and returns the members to which they belong. It reads and stores only
     * certificates that a trusted authority vouches for, because a stranger can send any others.
     */
    private List<Integer> show(List<X509Certificate> chain) {
        List<X509Certificate> genuine = expiry.genuinePart(chain);
        if (genuine.isEmpty()) {
            return List.of();
        }
        try {
            PeerCertificate shown = PeerCertificate.of(genuine.get(0));
            List<Integer> fitting = principals.keySet().stream()
                    .filter(member -> shown.fits(identity(member)))
                    .toList();
            // A certificate for several members does not say which one has shown it. Each of them warns of its own.
            if (fitting.size() != 1 || fitting.contains(self)) {
                return List.of();
            }
            expiry.show(fitting.get(0), genuine);
            return fitting;
        } catch (IOException e) {
            return List.of();
        }
    }

    @Override
    public void learn(MemberList members) {
        Map<Integer, String> known = new TreeMap<>(principals);
        members.members().forEach((id, entry) -> {
            if (!entry.identity().isEmpty()) {
                known.put(id, entry.identity());
            }
        });
        principals = Map.copyOf(known);
        expiry.forget(member -> member != self && !members.members().containsKey(member));
    }

    @Override
    public synchronized Optional<String> alert() {
        // A new certificate may have been refused because it was not valid yet.
        reload(invalid.isPresent());
        return Stream.concat(invalid.stream(), expiry.alert().stream()).reduce((one, other) -> one + "; " + other);
    }

    @Override
    public Optional<String> whyOthersRefuse() {
        return expiry.expired(self);
    }

    @Override
    public @Nullable ClusterKey key() {
        return null;
    }

    private synchronized SSLContext context() {
        reload(false);
        return Objects.requireNonNull(context, "the certificates have not been read");
    }

    private void reload(boolean evenIfUnchanged) {
        try {
            List<Object> now = files.stamp();
            if (evenIfUnchanged || !now.equals(stamp)) {
                // Set this even if the files are invalid, so that they are not read again for each connection.
                stamp = now;
                context = load();
                invalid = Optional.empty();
                log.info("reloaded certificates from {}", files.certificate());
            }
        } catch (IOException e) {
            String why = "the new certificates are invalid, so the old ones stay in use: " + e.getMessage();
            if (!invalid.equals(Optional.of(why))) {
                log.error("{}", why);
            }
            invalid = Optional.of(why);
        }
    }

    @Override
    public Secured secure(Socket socket, boolean accepted) throws IOException {
        SSLSocket secured = (SSLSocket) context()
                .getSocketFactory()
                .createSocket(socket, socket.getInetAddress().getHostAddress(), socket.getPort(), true);
        secured.setUseClientMode(!accepted);
        secured.setEnabledProtocols(PROTOCOLS);
        secured.setNeedClientAuth(accepted);
        secured.startHandshake();
        List<X509Certificate> chain = Stream.of(secured.getSession().getPeerCertificates())
                .map(X509Certificate.class::cast)
                .toList();
        PeerCertificate shown = PeerCertificate.of(chain.get(0));
        show(chain);
        return new Secured(secured, member -> shown.fits(identity(member)), shown);
    }

    private String identity(int member) {
        return principals.getOrDefault(member, "");
    }

    /** A whole subject, or this member's own key, needs no further check. Other programs may share a host name. */
    @Override
    public boolean isConclusive(PeerCertificate shown, int member) {
        return shown.subject().equals(identity(member)) || shown.key().equals(ownKey);
    }

    @Override
    public SSLEngine engineForClient() {
        SSLEngine engine = context().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(PROTOCOLS);
        engine.setNeedClientAuth(true);
        return engine;
    }
}
