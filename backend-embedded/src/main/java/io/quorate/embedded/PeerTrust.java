package io.quorate.embedded;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.security.ClusterKey;
import io.quorate.embedded.internal.transport.security.PeerSecurity;
import io.quorate.embedded.internal.transport.security.TlsFiles;
import io.quorate.embedded.internal.transport.security.TlsSecurity;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.internal.EscapingLogger;
import java.io.IOException;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Turns the security in a member's options, a shared key or certificates, into what its connections use. It refuses an
 * address that other machines can reach without TLS, unless the options allow that. Call {@link #open}, which reads the
 * files, before the first connection. Thread-safe.
 */
final class PeerTrust {

    private static final Logger log = EscapingLogger.of(EnsembleMember.class);

    private final MemberOptions config;

    /** Its {@code key()} is the shared key, or {@code null} with mutual TLS. */
    final PeerSecurity security;

    PeerTrust(MemberOptions config, SecureRandom random, LongSupplier wallMillis) {
        this.config = config;
        if (config.security() instanceof MemberSecurity.MutualTls tls) {
            TlsFiles files = new TlsFiles(tls.certificate(), tls.privateKey(), tls.trusted());
            Map<Integer, String> principals = new TreeMap<>(tls.principals());
            config.pattern()
                    .ifPresent(pattern ->
                            pattern.observers().keySet().forEach(id -> principals.put(id, pattern.identityOf(id))));
            this.security = new TlsSecurity(files, principals, config.id(), random, wallMillis);
        } else {
            MemberSecurity.SharedKey shared = (MemberSecurity.SharedKey) config.security();
            ClusterKey key = new ClusterKey(shared.secret().toByteArray());
            this.security = PeerSecurity.sharedKey(key);
        }
    }

    /**
     * Checks that the network may be used, and reads the certificates.
     *
     * @throws IllegalArgumentException if other machines can reach the member, and neither mutual TLS protects it nor
     *     the configuration accepts this
     * @throws BackendUnavailableException naming the file that cannot be used
     */
    void open() {
        if (security.key() != null) {
            checkExposure();
        }
        try {
            security.open();
        } catch (IOException e) {
            throw new BackendUnavailableException(
                    "the certificates of the member cannot be used: " + e.getMessage(), e);
        }
    }

    private void checkExposure() {
        Optional<PeerAddress> exposed = Stream.concat(
                        Stream.of(config.listenAddress()), config.addresses().values().stream())
                .filter(address -> !isLoopback(address))
                .findFirst();
        if (exposed.isEmpty()) {
            return;
        }
        if (!config.allowInsecureNetwork()) {
            throw new IllegalArgumentException("member " + config.id() + " would use " + exposed.get()
                    + ", which is not loopback, and a shared key neither encrypts nor signs what members say;"
                    + " configure mutual TLS, or accept it with allow.insecure.network=true in its file, which is"
                    + " allowInsecureNetwork(true) in code");
        }
        log.warn(
                "member {} uses {} with a shared key only: anyone on the network between members can read and change"
                        + " what they say",
                config.id(),
                exposed.get());
    }

    /**
     * Checks that a new member may use an address.
     *
     * @throws IllegalArgumentException if other machines can reach it, and neither mutual TLS protects the members nor
     *     the configuration accepts this
     */
    void check(PeerAddress address) {
        if (security.key() != null && !config.allowInsecureNetwork() && !isLoopback(address)) {
            throw new IllegalArgumentException(address + " is not loopback, and a shared key neither encrypts nor signs"
                    + " what members say; configure mutual TLS for all members first");
        }
    }

    /**
     * Returns the name that a member's certificate must have, or an empty string without TLS. The first of these
     * applies: the pattern's shared identity, the configured principal, a recorded name that differs from the recorded
     * host, and the host of the new address. The ensemble records it for members whose configuration lacks it.
     */
    String identityOf(int member, PeerAddress address, MemberList.Entry recorded) {
        if (!(config.security() instanceof MemberSecurity.MutualTls tls)) {
            return "";
        }
        Optional<String> shared = config.pattern().flatMap(MemberAddressPattern::sharedIdentity);
        if (shared.isPresent()) {
            return shared.get();
        }
        boolean followsHost = recorded.identity().isEmpty()
                || recorded.address().isEmpty()
                || recorded.identity()
                        .equals(PeerAddress.parse(recorded.address()).host());
        return tls.principals().getOrDefault(member, followsHost ? address.host() : recorded.identity());
    }

    private static boolean isLoopback(PeerAddress address) {
        try {
            return address.isLoopback();
        } catch (UnknownHostException e) {
            // A name that does not resolve now may later resolve to another machine.
            return false;
        }
    }
}
