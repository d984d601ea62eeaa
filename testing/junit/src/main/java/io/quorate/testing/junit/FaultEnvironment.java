package io.quorate.testing.junit;

import io.quorate.embedded.internal.member.MemberStore;
import io.quorate.embedded.internal.session.ClosableEventLoop;
import io.quorate.embedded.internal.session.EnsembleControls;
import io.quorate.embedded.internal.session.Environment;
import io.quorate.embedded.internal.transport.Network;
import io.quorate.spi.Ticker;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Wraps the network, clocks, disks and event loops of an embedded ensemble, so that {@link Faults} can make them fail.
 * The ensemble calls the methods of {@link Environment}, and the other methods return the switches for the faults.
 *
 * <p>Any thread may call the methods, but only the thread that runs the members may use the network.
 */
final class FaultEnvironment implements Environment {

    private final Environment plain;
    private final EnsembleControls controls;
    private final UnreliableNetwork network;
    private final Clocks clientClocks = new Clocks();
    private final Map<Integer, Clocks> memberClocks = new ConcurrentHashMap<>();
    private final Map<Integer, DiskFaults> disks = new ConcurrentHashMap<>();

    FaultEnvironment(Environment plain, EnsembleControls controls) {
        this.plain = plain;
        this.controls = controls;
        this.network = new UnreliableNetwork(controls::after);
    }

    EnsembleControls controls() {
        return controls;
    }

    UnreliableNetwork unreliableNetwork() {
        return network;
    }

    Clocks clientClocks() {
        return clientClocks;
    }

    Clocks clocks(int member) {
        return memberClocks.computeIfAbsent(member, id -> new Clocks());
    }

    DiskFaults disk(int member) {
        return disks.computeIfAbsent(member, id -> new DiskFaults());
    }

    /** Returns a clock without faults. */
    Ticker rightTime() {
        return plain.ticker();
    }

    @Override
    public Network network() {
        return network;
    }

    @Override
    public LongSupplier monotonicNanos(int member) {
        return clocks(member).monotonicNanos(plain.monotonicNanos(member));
    }

    @Override
    public LongSupplier wallMillis(int member) {
        return clocks(member).wallMillis(plain.wallMillis(member));
    }

    @Override
    public MemberStore storage(int member, MemberStore store) {
        return new FaultyStore(store, disk(member));
    }

    @Override
    public Ticker ticker() {
        return clientClocks.ticker(plain.ticker());
    }

    @Override
    public ClosableEventLoop.Factory eventLoops(ClosableEventLoop.Factory eventLoops) {
        return name -> new PausableEventLoop(eventLoops.open(name));
    }
}
