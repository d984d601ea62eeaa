package io.quorate.embedded.internal.transport.tcp;

import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.internal.EscapingLogger;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Resolves the members' names, so that those that this one never dials also get a member's rate limit. */
final class NameLookups {

    private static final Logger log = EscapingLogger.of(TcpNetwork.class);

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final TcpSettings settings;
    private final TransportThreads threads;
    private final ConnectionRate rate;
    private long nextLookup;

    NameLookups(TcpSettings settings, TransportThreads threads, ConnectionRate rate) {
        this.settings = settings;
        this.threads = threads;
        this.rate = rate;
        this.nextLookup = settings.now();
    }

    /** Starts the lookups on a thread of their own if they are due. Only the accepting thread calls this. */
    void startIfDue(long now) {
        if (now - nextLookup >= 0) {
            nextLookup = now + INTERVAL_NANOS;
            lookUpNames();
        }
    }

    private void lookUpNames() {
        List<PeerAddress> names = settings.members().all().values().stream()
                .filter(member -> member.literal().isEmpty())
                .toList();
        if (!names.isEmpty() && threads.count("names") == 0) {
            threads.start("names", () -> names.forEach(this::trust));
        }
    }

    private void trust(PeerAddress member) {
        try {
            member.resolve().forEach(rate::trust);
        } catch (UnknownHostException e) {
            log.debug("member {} does not know the address of {} yet", settings.member(), member, e);
        }
    }
}
