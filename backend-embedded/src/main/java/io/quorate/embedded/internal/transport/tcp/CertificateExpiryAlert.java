package io.quorate.embedded.internal.transport.tcp;

import io.quorate.internal.EscapingLogger;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Keeps the alert about certificates that expire soon up to date. It calls other members to see their present
 * certificates, because a connection may outlast the one that it began with. Thread-safe.
 */
final class CertificateExpiryAlert {

    private static final Logger log = EscapingLogger.of(TcpNetwork.class);

    private static final int SILENCES_PER_CHECK = 3;

    private final TcpSettings settings;
    private final TcpNetwork network;
    private volatile Optional<String> alert = Optional.empty();
    private long nextCheck;

    CertificateExpiryAlert(TcpSettings settings, TcpNetwork network) {
        this.settings = settings;
        this.network = network;
        this.nextCheck = settings.now();
    }

    Optional<String> alert() {
        return alert;
    }

    /** Starts a check on a thread of its own if one is due. Only the accepting thread calls this. */
    void startIfDue(long now) {
        if (settings.security().key() == null && now - nextCheck >= 0) {
            nextCheck = now + SILENCES_PER_CHECK * settings.silence().toNanos();
            network.threads.start("certificates", this::check);
        }
    }

    /** Checks the certificates. Blocks for a few seconds for each member at most. */
    private void check() {
        if (settings.security().alert().isPresent()) {
            // A connection outlasts a renewal, so the others may already have new certificates.
            settings.members().all().keySet().stream()
                    .filter(network::isConnected)
                    .forEach(this::askForCertificate);
        }
        Optional<String> present = settings.security().alert();
        if (!present.equals(alert)) {
            alert = present;
            present.ifPresentOrElse(
                    what -> log.warn("member {} warns: {}", settings.member(), what),
                    () -> log.info("member {}: all certificates are valid for some time again", settings.member()));
        }
    }

    private void askForCertificate(int member) {
        try {
            network.dialer.probe(member);
        } catch (IOException e) {
            // This member stored an expired certificate when it refused it.
            log.debug("member {} could not ask member {}", settings.member(), member, e);
        }
    }
}
