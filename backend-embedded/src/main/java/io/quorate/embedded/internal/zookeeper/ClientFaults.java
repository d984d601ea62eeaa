package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.session.Interference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Injects the faults that a test has set for single clients of the ZooKeeper port: broken connections and delayed
 * requests. Clients are identified by their session ids. Confined to the ensemble's loop.
 */
final class ClientFaults {

    /** Bytes that a client has sent and that its member does not have yet. */
    private record Delay(Duration by, ArrayDeque<Runnable> late) {

        void arrive() {
            Runnable next = late.poll();
            if (next != null) {
                next.run();
            }
        }
    }

    private final Map<Long, Interference> interferences = new HashMap<>();
    private final Map<Long, Delay> delays = new HashMap<>();

    void interfere(long session, @Nullable Interference interference) {
        if (interference == null) {
            interferences.remove(session);
        } else {
            interferences.put(session, interference);
        }
    }

    /** Returns whether the connection of a session breaks instead of carrying a message. */
    boolean breaks(long session, Interference.Message message) {
        Interference present = interferences.get(session);
        return present != null && present.deliveryOf(message) == Interference.Delivery.BREAKS_CONNECTION;
    }

    /** Adds to the delay of a session. Waiting messages arrive at once, so that no later one overtakes them. */
    void delay(long session, Duration change) {
        Delay before = delays.remove(session);
        Duration by = before == null ? change : before.by().plus(change);
        while (before != null && !before.late().isEmpty()) {
            before.arrive();
        }
        if (!by.isZero()) {
            delays.put(session, new Delay(by, new ArrayDeque<>()));
        }
    }

    /** Lets a client's requests arrive, now or after the delay of its session. */
    void receive(ClientConnection client, List<ByteBuffer> frames, ServedEnsemble ensemble) {
        Delay delay = delays.isEmpty() ? null : delays.get(client.session());
        if (delay == null) {
            client.receive(frames);
        } else {
            delay.late().add(() -> client.receive(frames));
            ensemble.runAfter(delay.by(), delay::arrive);
        }
    }
}
