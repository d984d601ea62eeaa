package io.quorate.embedded.sim;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.embedded.internal.member.RuntimeFlaw;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The full engine with random faults, for clients of another package. It checks all properties after every event. */
public final class SimulatedEngine {

    /** The number of election timeouts within which a connected majority must have a leader and commit. */
    private static final int WAIT_LIMIT = 50;

    /** Half of the drift that recipes tolerate, because two clocks can differ by twice as much. */
    private static final double DRIFT = 0.0005;

    /** The chance that other code observes a client between two tasks, if its event loops run concurrently. */
    private static final double PREEMPTION = 0.2;

    private final Swarm swarm;
    private final SimRandom random;
    private final EngineWorld world;
    private final EngineFaults faults;
    private final double drift;

    /** Creates the engine of a seed. Nothing runs before {@link #begin}. */
    public SimulatedEngine(long seed) {
        this.swarm = new Swarm(seed);
        this.random = swarm.random;
        int snapshotRecords = random.chance(0.5) ? 10 + random.below(60) : 100_000;
        this.drift = random.chance(0.5) ? DRIFT : 0;
        this.world =
                new EngineWorld(swarm.members, swarm.times, snapshotRecords, swarm, random, drift, RuntimeFlaw.NONE);
        world.oracle().letValuesRepeat();
        double spaceLow = random.chance(0.2) ? 0.2 : 0;
        world.reserve(spaceLow > 0 || random.chance(0.3) ? EngineWorld.RESERVE : 0);
        this.faults = new EngineFaults(
                world,
                swarm,
                new EngineFaults.Odds(
                        random.chance(0.7) ? 0.5 * random.below(100) / 100 : 0,
                        random.chance(0.3) ? 0.05 : 0,
                        random.chance(0.4) ? 0.2 * random.below(100) / 100 : 0,
                        random.chance(0.15) ? 0.1 : 0,
                        random.chance(0.2) ? 0.4 : 0,
                        spaceLow,
                        false));
    }

    /** Returns the source of all random decisions. */
    public SimRandom random() {
        return random;
    }

    /** Starts the members and the faults. */
    public void begin() {
        faults.begin();
    }

    /** Creates a client process, which may get faults until it is {@linkplain #remove removed}. */
    public ClientProcess newProcess(int number, ClientProcess.Resident resident) {
        long eventLoopDelay = random.chance(0.2) ? 40_000 : 200;
        ClientProcess process = world.newProcess(number, world.newClock(drift), eventLoopDelay, resident);
        if (random.chance(0.5)) {
            process.interleaveEventLoops(PREEMPTION);
        }
        return process;
    }

    /** Removes a dead process. */
    public void remove(ClientProcess process) {
        world.processes().remove(process);
    }

    // ---- time

    /** Returns the real time in microseconds. */
    public long now() {
        return world.timeline().now();
    }

    /** Runs an action after some microseconds of real time, whatever happens to the processes. */
    public void after(long micros, Runnable action) {
        world.timeline().after(micros, action);
    }

    /** Executes the next event if it is due at the given time. Returns whether there was one. */
    public boolean step(long limit) {
        return world.timeline().advance(limit);
    }

    /** Returns the number of events. */
    public long events() {
        return world.events();
    }

    /** Returns the number of client events. */
    public long clientEvents() {
        return world.clientEvents();
    }

    /** Returns a hash that is equal for equal runs. */
    public long traceHash() {
        return world.traceHash();
    }

    /** Sets a receiver for the trace, which gets one line for each event. */
    public void trace(Consumer<String> tracer) {
        world.trace(tracer);
    }

    /** Returns whether there is a receiver for the trace. */
    public boolean isTracing() {
        return world.isTracing();
    }

    /** Adds an action of a client to the trace. */
    public void trace(String who, String what) {
        world.trace(who, what);
    }

    /** Pauses all members for some microseconds. */
    public void freezeMembers(long micros) {
        for (EngineNode node : world.nodes()) {
            if (node.isUp() && !node.isPaused()) {
                node.pause();
                after(micros, node::resume);
            }
        }
    }

    // ---- the end of faults

    /** Ends all faults, and permanently heals a majority and all clients. */
    public void heal() {
        faults.end();
        for (ClientProcess process : world.processes()) {
            process.resume();
            process.restore();
        }
    }

    /** Returns whether {@link #heal} was called. */
    public boolean areFaultsOver() {
        return faults.areOver();
    }

    /** Returns the time in microseconds within which a healed majority must make progress. */
    public long progressLimit() {
        return (long) WAIT_LIMIT * swarm.times.election() * EngineWorld.TICK;
    }

    // ---- the committed state

    /** Returns an entry in the committed state, or {@code null}. */
    public @Nullable Entry committed(Key key) {
        Optional<Entry> entry = world.oracle().state().get(key);
        return entry.orElse(null);
    }

    /** Returns an entry at an index, or {@code null}. */
    public @Nullable Entry committed(Key key, long index) {
        return world.oracle().entryAt(key, index);
    }

    /** Returns an entry at an index and all its later versions, without deletions. */
    public List<Entry> versionsSince(Key key, long index) {
        return world.oracle().versionsSince(key, index);
    }

    /** Returns the index that deleted an existing entry, or the index after the last one. */
    public long deletionOf(Key key, long index) {
        return world.oracle().deletionOf(key, index);
    }

    /** Returns the entries at or below a key at an index. */
    public NavigableMap<Key, Entry> committedBelow(Key prefix, long index) {
        return world.oracle().below(prefix, index);
    }

    /** Returns whether entries at or below a key have changed after an index. */
    public boolean hasChangedSince(Key prefix, long index) {
        return world.oracle().hasChangedSince(prefix, index);
    }

    /** Returns the last committed index. */
    public long committedIndex() {
        return world.oracle().lastIndex();
    }

    /** Returns whether a session is open in the committed state. */
    public boolean isOpen(long session) {
        return world.oracle().state().session(session).isPresent();
    }

    /** Returns the open sessions of the committed state. */
    public Set<Long> sessions() {
        Set<Long> open = new TreeSet<>();
        world.oracle().state().sessions().forEach(session -> open.add(session.id()));
        return open;
    }

    // ---- violations

    /** Reports a violation, and ends the run. */
    public void violated(String property, String detail) {
        PropertyViolated violation = new PropertyViolated(property, detail);
        world.violated(violation);
        throw violation;
    }

    /** Throws a violation that other code has swallowed. */
    public void throwPending() {
        world.throwPending();
    }

    /** Checks the conditions that apply only to the end of a run. */
    public void checkEnd() {
        world.oracle().state().checkInvariants();
        world.throwPending();
    }

    /** Returns one line for each member and process. */
    public List<String> describe() {
        return world.describe();
    }
}
