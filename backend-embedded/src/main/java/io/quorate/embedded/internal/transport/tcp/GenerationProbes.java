package io.quorate.embedded.internal.transport.tcp;

import io.quorate.embedded.internal.transport.ClusterGeneration;
import io.quorate.embedded.internal.transport.wire.Refusal;
import io.quorate.embedded.internal.transport.wire.RefusedException;
import io.quorate.internal.EscapingLogger;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Asks other members whether the cluster was recovered from one survivor while this member was away. Each such recovery
 * begins a new {@linkplain ClusterGeneration generation}, which the handshake of a probe reveals. A member of an older
 * generation must halt.
 */
final class GenerationProbes {

    private static final Logger log = EscapingLogger.of(TcpNetwork.class);

    /** A member whose packets are lost delays a start by this time. A later answer still halts the member. */
    private static final Duration START_LIMIT = Duration.ofSeconds(2);

    private GenerationProbes() {}

    /** Calls each member on a thread of its own. The latch opens when all calls have ended. */
    static CountDownLatch start(TcpNetwork network, List<Integer> members) {
        CountDownLatch ended = new CountDownLatch(members.size());
        for (int member : members) {
            try {
                network.threads.startBounded("generation", TcpSettings.MAX_HANDSHAKES, () -> {
                    try {
                        network.dialer.probe(member);
                    } catch (IOException e) {
                        if (e instanceof RefusedException refused && refused.refusal() == Refusal.IDENTITY) {
                            // A member with a small id makes no other call, and the others may never call it.
                            network.reasons.isOfOtherCluster(member, String.valueOf(e.getMessage()));
                        } else {
                            network.reasons.isNotOfOtherCluster(member);
                        }
                        log.debug("member {} did not say whether the cluster was recovered", member, e);
                    } finally {
                        ended.countDown();
                    }
                });
            } catch (IllegalStateException e) {
                // The next connection with that member shows its generation, too.
                ended.countDown();
            }
        }
        return ended;
    }

    /** Calls the members and waits for them. An interrupt ends the wait, and is kept for the caller. */
    static void await(TcpNetwork network, List<Integer> members) {
        try {
            start(network, members).await(START_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
