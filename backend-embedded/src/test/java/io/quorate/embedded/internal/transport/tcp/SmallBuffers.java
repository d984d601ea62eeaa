package io.quorate.embedded.internal.transport.tcp;

/** Ports with small queues, so that a test quickly reaches the limits. */
public final class SmallBuffers {

    /** The limit of the queue to a slow member, in bytes. */
    public static final long SLOW_BYTES = 4 << 20;

    private SmallBuffers() {}

    /** Returns a port that is not open yet, with the queues of a process that has little memory. */
    public static TcpNetwork network(TcpSettings settings) {
        return new TcpNetwork(TcpNode.with(settings, settings.monotonicNanos(), 8 * SLOW_BYTES));
    }
}
