package io.quorate.embedded.internal.transport.tcp;

import io.quorate.embedded.internal.transport.AddressBook;
import io.quorate.embedded.internal.transport.BootstrapStatus;
import io.quorate.embedded.internal.transport.LoopDriver;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.security.PeerSecurity;
import io.quorate.embedded.internal.transport.wire.Handshake;
import java.time.Duration;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The configuration of a member's port.
 *
 * @param incarnation the number of this run, larger than all earlier ones
 * @param silence the time without a sign of life after which a connection is closed
 * @param bootstrapStatus returns the answer to probes
 * @param random creates nonces, connection numbers and random pauses
 * @param monotonicNanos the clock for time limits
 * @param loopDriver the member's work, which the reading threads help with
 * @param heapBytes the maximum heap of the process, which limits the queues
 * @param commands carries out commands from other processes
 */
public record TcpSettings(
        UUID cluster,
        int member,
        long incarnation,
        PeerAddress bind,
        AddressBook members,
        PeerSecurity security,
        Duration silence,
        Supplier<BootstrapStatus> bootstrapStatus,
        RandomGenerator random,
        LongSupplier monotonicNanos,
        LoopDriver loopDriver,
        long heapBytes,
        Commands commands) {

    /** Carries out the commands of other processes. */
    @FunctionalInterface
    public interface Commands {

        /**
         * Carries out a command, and returns its answer. May block.
         *
         * @param member the member whose credentials the caller has shown
         * @param caller describes the caller for the log
         */
        String perform(String command, int member, String caller);
    }

    static final Duration HANDSHAKE_LIMIT = Duration.ofSeconds(5);

    static final int MAX_HANDSHAKES = 64;

    /** The rate of connections from an address that belongs to no member. */
    static final ConnectionRate.Limit STRANGER_RATE = new ConnectionRate.Limit(100, 20);

    /** The rate of connections from all such addresses. With certificates, each connection costs a signature. */
    static final ConnectionRate.Limit ALL_STRANGERS_RATE = new ConnectionRate.Limit(200, 100);

    /** The rate of connections from an address of a member, which other programs may share. */
    static final ConnectionRate.Limit MEMBER_RATE = new ConnectionRate.Limit(500, 500);

    /** Checks that the addresses contain that of the member. */
    public TcpSettings {
        if (!members.all().containsKey(member)) {
            throw new IllegalArgumentException(
                    "member " + member + " is missing in " + members.all().keySet());
        }
    }

    /** Returns how many bytes may wait for a receiver that reads nothing, before its connection is closed. */
    long maxOutgoingBytes() {
        return Math.min(64L << 20, heapBytes / 16);
    }

    /** Returns how many bytes may wait even for a receiver that still reads. It protects the sender's heap. */
    long maxSlowBytes() {
        return Math.min(256L << 20, heapBytes / 8);
    }

    long now() {
        return monotonicNanos.getAsLong();
    }

    Handshake.Self self(Supplier<BootstrapStatus> answer) {
        return new Handshake.Self(cluster, member, incarnation, members, answer);
    }
}
